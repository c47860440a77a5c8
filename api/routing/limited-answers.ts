/** The requests to an engine that are not passed on as they are, if their holder is below `admin`. */
import type { EngineClient, EngineReply } from '../../engine/client.js';
import { filters, filtersText } from '../../engine/http/query.js';
import { hiddenValues } from '../../model/access/hiding.js';
import { splitFilters } from '../../model/access/label-filter.js';
import type { Asked } from './destination.js';

interface Context {
  engine: EngineClient;
}

/** By path. The table of roles allows one method for each. */
export const LIMITED_ANSWERS: ReadonlyMap<string, (asked: Asked, context: Context) => Promise<EngineReply>> = new Map([
  ['/volumes', listVolumes],
]);

type Texts = Record<string, string> | null;

/** The options of a volume on a file server may have its password. */
async function listVolumes({ target: { query, asked }, call }: Asked, { engine }: Context): Promise<EngineReply> {
  const { open, fits } = splitFilters(filters(query));
  const url = `/volumes?filters=${encodeURIComponent(filtersText(open))}`;
  const answer = await engine.ask('GET', url, { asked, signal: call.signal });
  if (answer.status !== 200) return answer;
  const { Volumes: all } = JSON.parse(answer.bytes.toString()) as {
    Volumes?: { Labels: Texts; Options: Texts }[] | null;
  };
  const Volumes = (all ?? [])
    .map(({ Labels, Options, ...volume }) => ({
      ...volume,
      Labels: Labels && hiddenValues(Labels),
      Options: Options && hiddenValues(Options),
      Status: undefined,
    }))
    .filter(({ Labels }) => fits(Labels ?? {}));
  return { ...answer, bytes: Buffer.from(JSON.stringify({ Volumes, Warnings: null })) };
}
