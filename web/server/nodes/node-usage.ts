/**
 * Reads the current resource usage of all nodes from the latest samples of the usage history. The history has one
 * `line` of samples for each node and resource (`measure`). `mirror` is the web server's copy of the cluster's state.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { getNodeName } from '../../../model/node/name.js';
import type { UsageLine } from '../../../model/usage/history.js';
import type { ResourceUtilization, NodeUsageSummary } from '../../protocol/nodes.js';
import type { WebUiCallContext } from '../context.js';

/**
 * A minute's sample enters the history some seconds after the minute ends. Samples older than this do not count as
 * current.
 */
const SAMPLE_AGE_MAX_MS: Millis = 150_000;
const MEASURES = ['cpu', 'memory', 'disk'] as const;

export async function fetchNodeUsage({ cluster, call, clock, mirror }: WebUiCallContext): Promise<NodeUsageSummary[]> {
  const since = formatRfc3339(clock.now() - SAMPLE_AGE_MAX_MS);
  const { series } = await cluster.getUsage({ kind: 'node', since, measures: [...MEASURES] }, call);
  const linesByName = new Map(series.map(({ name, lines }) => [name, lines]));
  const upNodes = [...mirror.state.nodes.values()].filter(({ status }) => status.state !== 'down');
  return upNodes.map((node) => {
    // In the history, nodes that share a name are listed by their ids.
    const lines = linesByName.get(node.id) ?? linesByName.get(getNodeName(node)) ?? [];
    const usage: NodeUsageSummary = { id: node.id };
    for (const measure of MEASURES) {
      const utilization = findLatestSample(lines.find((line) => line.measure === measure));
      if (utilization) usage[measure] = utilization;
    }
    return usage;
  });
}

/** Returns the latest measured usage, with the capacity at that time. A minute without a sample has the mean NaN. */
function findLatestSample(line: UsageLine | undefined): ResourceUtilization | undefined {
  const index = line?.means.findLastIndex((mean) => !Number.isNaN(mean)) ?? -1;
  const [used, total] = [line?.means[index], line?.limits[index]];
  return used !== undefined && total ? { used, total } : undefined;
}
