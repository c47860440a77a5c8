import { Control } from '../../../proto/load.js';
import type { LogFilterInput } from '../../../proto/gen/swarm/v1/LogFilter.js';
import type { SearchLogsRequestInput } from '../../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse } from '../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import { connect } from '../../../proto/rpc/client.js';
import type { Lab } from '../../lab/lab.js';

export interface FoundLines {
  texts: string[];
  /** The cause of each. */
  gaps: string[];
  missing: string[];
}

/** Searches a service's lines through the manager on h1, as the command and the page do. */
export async function foundLines(
  lab: Lab,
  service: string,
  filter: LogFilterInput = {},
  more: SearchLogsRequestInput = {},
): Promise<FoundLines> {
  const client = connect(Control, { unix: lab.controlSocket('h1') });
  const request = { scope: { service_names: [service] }, filter: { stdout: true, stderr: true, ...filter }, ...more };
  const found: FoundLines = { texts: [], gaps: [], missing: [] };
  try {
    for await (const { lines, gaps, missing } of client.SearchLogs(request) as AsyncIterable<SearchLogsResponse>) {
      found.texts.push(...lines.map(({ data }) => data.toString()));
      found.gaps.push(...gaps.map(({ cause }) => cause));
      found.missing.push(...missing.map(({ message }) => message));
    }
    return found;
  } finally {
    client.close();
  }
}
