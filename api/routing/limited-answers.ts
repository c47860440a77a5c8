/** Handlers for the engine requests that are not forwarded unchanged if the user's role is below `admin`. */
import type { EngineClient, EngineReply } from '../../engine/client.js';
import { filters, filtersText } from '../../engine/http/query.js';
import { hiddenValues } from '../../model/access/hiding.js';
import { splitFilters } from '../../model/access/label-filter.js';
import type { Asked } from './destination.js';

interface Context {
  engine: EngineClient;
}

/** Keyed by path only, since the table of roles allows just one method for each of these paths. */
export const LIMITED_ANSWERS: ReadonlyMap<string, (asked: Asked, context: Context) => Promise<EngineReply>> = new Map([
  ['/volumes', listVolumes],
]);

type Texts = Record<string, string> | null;

/**
 * Hides the values of labels and options. The options of a volume on a file server may contain the server's password.
 */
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
