/** An engine has the stored variables of its containers in plain text. This keeps them from the read-only socket. */
import type { EngineClient } from '../engine/client.js';
import type { Redaction } from '../engine/proxy/translated.js';
import { HIDDEN } from '../model/access/open-keys.js';
import type { Call } from '../model/cluster-api.js';
import { SEALED_COMMAND_LABEL, SEALED_ENV_LABEL } from '../model/labels.js';

type Labels = Record<string, string> | null | undefined;

interface Listed {
  Labels?: Labels;
  Command?: string;
}
interface Inspected {
  Path?: string;
  Args?: string[];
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
  const sealed = (Array.isArray(containers) ? (containers as Listed[]) : []).filter(({ Labels }) =>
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
  const container = body as Inspected;
  const { Config: config } = container;
  const keys = config?.Labels?.[SEALED_ENV_LABEL];
  if (!config || keys === undefined) return false;
  config.Env = (config.Env ?? []).map((entry) => {
    const [key] = entry.split('=', 1);
    return keys.includes(JSON.stringify(key)) ? `${key}=${HIDDEN}` : entry;
  });
  if (!hasSealedCommand(config.Labels)) return true;
  Object.assign(container, { Path: HIDDEN, Args: [] });
  Object.assign(config, { Entrypoint: [HIDDEN], Cmd: [HIDDEN] });
  config.Healthcheck?.Test?.fill(HIDDEN, 1);
  return true;
}

/** Returns the edit for the answer to a read. Undefined: that answer cannot have a stored value. */
export function redactionOf(path: string, engine: EngineClient, call: Call): Redaction | undefined {
  const maySeeCommands = async (id: string): Promise<boolean> => {
    const { status, bytes } = await engine.ask('GET', `/containers/${encodeURIComponent(id)}/json`, {
      signal: call.signal,
    });
    return status === 200 && !hasSealedCommand((JSON.parse(bytes.toString()) as Inspected).Config?.Labels);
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
    if (!(Processes ?? ProcessConfig) || (await maySeeCommands(ContainerID))) return false;
    for (const columns of Processes ?? []) columns.fill(HIDDEN, -1);
    Object.assign(ProcessConfig ?? {}, { entrypoint: HIDDEN, arguments: [] });
    return true;
  };
}

/** The events of a health check quote its command. */
export const redactedEvent = (line: string): string =>
  line.includes(SEALED_COMMAND_LABEL) ? line.replace(/"(exec_\w+): (?:[^"\\]|\\.)*"/g, `"$1: ${HIDDEN}"`) : line;
