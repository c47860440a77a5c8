/**
 * Redacts sealed variables (secret values that the cluster stores for a stack, and that only tasks may see) from engine
 * responses, for the read-only socket and for roles below `admin`. An engine has these values in plain text. This host
 * may not know the values, so it cannot search for them. Instead it hides whole fields, based on two container labels:
 * `SEALED_ENV_LABEL` lists the affected environment variables as JSON, and `SEALED_COMMAND_LABEL` is set if the command
 * or the health check contains such a value. The functions that redact a body change it in place, and return whether
 * they did.
 */
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { HIDDEN } from '../lib/hidden.js';
import { EngineFailure, readReply, type EngineClient } from '../engine/client.js';
import { setHeaders } from '../engine/http/headers.js';
import { parseLogRequest, type LogRedaction } from '../engine/proxy/redacted-logs.js';
import { sendEngineReply, type EngineResponseRedactor } from '../engine/proxy/translate.js';
import { readLines } from '../engine/streams/lines.js';
import type { ClusterCall } from '../model/cluster-api.js';
import { SEALED_COMMAND_LABEL, SEALED_ENV_LABEL } from '../model/labels.js';
import type { HostApi } from './host.js';
import type { ApiRequest } from './routing/destination.js';

const HTTP_NOT_FOUND = 404;

type Labels = Record<string, string> | null | undefined;

interface ListedContainer {
  Labels?: Labels;
  Command?: string;
}
interface InspectedContainer {
  Id: string;
  Path?: string;
  Args?: string[];
  State?: { Error?: string; Health?: { Log?: { Output?: string }[] | null } | null };
  Config?: {
    Labels?: Labels;
    Env?: string[] | null;
    Cmd?: string[];
    Entrypoint?: string[];
    Healthcheck?: { Test?: string[] };
  };
}

const hasSealedCommand = (labels: Labels): boolean => labels?.[SEALED_COMMAND_LABEL] !== undefined;

function redactList(containers: unknown): boolean {
  const sealed = (Array.isArray(containers) ? (containers as ListedContainer[]) : []).filter(({ Labels }) =>
    hasSealedCommand(Labels),
  );
  for (const container of sealed) container.Command = HIDDEN;
  return sealed.length > 0;
}

function redactDiskUsage(body: unknown): boolean {
  const { Containers, ContainerUsage } = body as { Containers?: unknown; ContainerUsage?: { Items?: unknown } };
  return [Containers, ContainerUsage?.Items].map(redactList).includes(true);
}

function redactContainer(body: unknown): boolean {
  const container = body as InspectedContainer;
  const { Config: config, State: state } = container;
  const sealedKeys = config?.Labels?.[SEALED_ENV_LABEL];
  if (!config || sealedKeys === undefined) return false;
  config.Env = (config.Env ?? []).map((entry) => {
    const [key] = entry.split('=', 1);
    return sealedKeys.includes(JSON.stringify(key)) ? `${key}=${HIDDEN}` : entry;
  });
  if (state?.Error) state.Error = HIDDEN;
  for (const check of state?.Health?.Log ?? []) check.Output &&= HIDDEN;
  if (!hasSealedCommand(config.Labels)) return true;
  Object.assign(container, { Path: HIDDEN, Args: [] });
  Object.assign(config, { Entrypoint: [HIDDEN], Cmd: [HIDDEN] });
  config.Healthcheck?.Test?.fill(HIDDEN, 1);
  return true;
}

/**
 * Returns the function that redacts the response to a read of `path`. Returns undefined if that response cannot contain
 * a sealed value.
 */
export function findResponseRedactor(
  path: string,
  engine: EngineClient,
  call: ClusterCall,
): EngineResponseRedactor | undefined {
  /**
   * Returns how much to hide of the command lines of a container's processes. Arguments are hidden even if only the
   * environment has sealed values, since a program may pass a value from its environment or its files to another
   * program as an argument.
   */
  const decideWhatToHide = async (id: string): Promise<'nothing' | 'arguments' | 'all'> => {
    const container = await engine.find<InspectedContainer>(`/containers/${encodeURIComponent(id)}/json`, {
      signal: call.signal,
    });
    const labels = container?.Config?.Labels;
    if (!container || hasSealedCommand(labels)) return 'all';
    return labels?.[SEALED_ENV_LABEL] === undefined ? 'nothing' : 'arguments';
  };
  if (path === '/containers/json') return redactList;
  if (path === '/system/df') return redactDiskUsage;
  const [, kind, id = '', action] = /^\/(containers|exec)\/([^/]+)\/(json|top)$/.exec(path) ?? [];
  if (kind === undefined) return undefined;
  if (kind === 'containers' && action === 'json') return redactContainer;
  return async (body) => {
    const {
      Processes,
      ProcessConfig,
      ContainerID = id,
    } = body as { Processes?: string[][]; ProcessConfig?: object; ContainerID?: string };
    const partToHide = (Processes ?? ProcessConfig) ? await decideWhatToHide(ContainerID) : 'nothing';
    if (partToHide === 'nothing') return false;
    for (const columns of Processes ?? [])
      columns.fill(partToHide === 'all' ? HIDDEN : (columns.at(-1) ?? '').replace(/\s[^]*/, ` ${HIDDEN}`), -1);
    Object.assign(ProcessConfig ?? {}, { ...(partToHide === 'all' && { entrypoint: HIDDEN }), arguments: [] });
    return true;
  };
}

/**
 * Returns how to redact the response, if the request reads the log of a container of this host that has sealed values.
 * That holds for every caller, since log shippers use the socket with full access too. Throws LOG_WITHHELD.
 */
export async function findLocalLogRedaction(
  { request, target }: ApiRequest,
  engine: EngineClient,
  host: Pick<HostApi, 'findLogRedaction'>,
): Promise<(LogRedaction & { containerId: string }) | undefined> {
  const ref = parseLogRequest(request.method, target.path);
  if (ref === undefined) return undefined;
  const container = await engine
    .get<InspectedContainer>(`/containers/${encodeURIComponent(ref)}/json`)
    .catch((error: unknown) => {
      if (error instanceof EngineFailure && error.statusCode === HTTP_NOT_FOUND) return undefined;
      throw error;
    });
  if (container?.Config?.Labels?.[SEALED_ENV_LABEL] === undefined) return undefined;
  const redaction = host.findLogRedaction(container.Id);
  return redaction && { ...redaction, containerId: container.Id };
}

/** Hides the command in exec events, since the events of a health check quote its command. */
export const redactEvent = (line: string): string =>
  line.includes(SEALED_COMMAND_LABEL) ? line.replace(/"(exec_\w+): (?:[^"\\]|\\.)*"/g, `"$1: ${HIDDEN}"`) : line;

/** Forwards the events of another node, redacted. This host's events go through engine-events.ts. */
export async function relayRedactedEvents(
  engine: EngineClient,
  { url, response, call }: { url: string; response: ServerResponse; call: ClusterCall },
): Promise<void> {
  const engineResponse = await engine.open('GET', url, { signal: call.signal });
  if (engineResponse.statusCode !== 200) return sendEngineReply({ response }, await readReply(engineResponse));
  setHeaders(response, engineResponse.rawHeaders, ['content-length']);
  response.writeHead(200).flushHeaders();
  const redactLines = async function* (bytes: AsyncIterable<Buffer>): AsyncGenerator<string> {
    for await (const line of readLines(bytes)) yield `${redactEvent(line)}\n`;
  };
  // The headers are already sent, so closing the connection is the only way to report that the node's stream has
  // failed.
  await pipeline(engineResponse, redactLines, response).catch(() => response.destroy());
}
