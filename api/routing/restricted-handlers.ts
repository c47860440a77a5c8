/**
 * swarmd serves the Docker API, and forwards some of its requests to the node's Docker engine. This file handles those
 * requests whose response must be filtered for a "restricted" user, one whose role is below `admin`.
 */
import type { EngineClient, EngineReply } from '../../engine/client.js';
import { parseFilters, formatFilters } from '../../engine/http/query.js';
import { hideValues } from '../../model/access/hiding.js';
import { splitFilters } from '../../model/access/label-filter.js';
import type { ApiRequest } from './destination.js';

interface HandlerContext {
  engine: EngineClient;
}

/**
 * The handlers by URL path. The key needs no HTTP method, since restricted users may use only one method on each of
 * these paths.
 */
export const RESTRICTED_HANDLERS: ReadonlyMap<
  string,
  (request: ApiRequest, context: HandlerContext) => Promise<EngineReply>
> = new Map([['/volumes', listVolumes]]);

type StringMap = Record<string, string> | null;

/**
 * Lists volumes, but hides the values of labels and options. The options of a volume on a file server may contain the
 * server's password. Filters on hidden label values are applied here, after the hiding. If the engine applied them, a
 * user could test guesses of a value.
 */
async function listVolumes(
  { target: { query, apiVersion }, call }: ApiRequest,
  { engine }: HandlerContext,
): Promise<EngineReply> {
  const { safe: engineFilters, matchesLabels } = splitFilters(parseFilters(query));
  const url = `/volumes?filters=${encodeURIComponent(formatFilters(engineFilters))}`;
  const reply = await engine.fetch('GET', url, { apiVersion, signal: call.signal });
  if (reply.status !== 200) return reply;
  const { Volumes: volumes } = JSON.parse(reply.bytes.toString()) as {
    Volumes?: { Labels: StringMap; Options: StringMap }[] | null;
  };
  const Volumes = (volumes ?? [])
    .map(({ Labels, Options, ...volume }) => ({
      ...volume,
      Labels: Labels && hideValues(Labels),
      Options: Options && hideValues(Options),
      Status: undefined,
    }))
    .filter(({ Labels }) => matchesLabels(Labels ?? {}));
  return { ...reply, bytes: Buffer.from(JSON.stringify({ Volumes, Warnings: null })) };
}
