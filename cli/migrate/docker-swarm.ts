/**
 * The file format of a saved Docker Swarm: its objects as the Docker API shows them, reduced to what a new swarm needs.
 * `swarm migrate save` writes the file, and `swarm migrate load` reads it.
 */
import type { DockerNetwork } from '../../model/json/network-spec.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { decodeText } from '../../lib/decode-text.js';
import { base64, flag, list, dictionary, name, objectWith, optional, text } from './shape.js';

type Labels = Record<string, string> | null;

export interface DockerNode {
  ID: string;
  Spec: { Labels?: Labels; Role?: string; Availability?: string };
  Description?: { Hostname?: string };
}
export interface DockerSecretOrConfig {
  ID: string;
  /** `Data` is in base64. Docker's API never returns the data of a secret. */
  Spec: { Name: string; Labels?: Labels; Data?: string; Templating?: object | null; Driver?: object | null };
}
export interface DockerService {
  ID: string;
  Spec: {
    Name: string;
    Labels?: Labels;
    Mode?: Record<string, object | null> | null;
    TaskTemplate?: { Networks?: { Target?: string }[] | null; [field: string]: unknown } | null;
    [field: string]: unknown;
  };
  UpdateStatus?: { State?: string } | undefined;
}

export interface DockerSwarm {
  /** The `swarm init` command that reproduces the swarm's settings. "" if they are Docker's defaults. */
  init: string;
  nodes: DockerNode[];
  networks: (DockerNetwork & { Id: string })[];
  secrets: DockerSecretOrConfig[];
  configs: DockerSecretOrConfig[];
  services: DockerService[];
  /** The names of the hosts on which tasks were running, keyed by service id. */
  places: Record<string, string[]>;
}

/** Returns the names of the hosts on which the tasks of the service with this id ran. */
export const listServiceHosts = (id: string, { places }: DockerSwarm): string[] =>
  (Object.hasOwn(places, id) && places[id]) || [];

/**
 * A host that has left and joined again is listed twice. Returns the last node of each host, with the labels of all of
 * its nodes.
 */
export function mergeNodesByHost<Item extends DockerNode>(nodes: readonly Item[]): Item[] {
  const hosts = new Map<string, Item>();
  for (const node of nodes) {
    const host = node.Description?.Hostname ?? '';
    const Labels = { ...hosts.get(host)?.Spec.Labels, ...node.Spec.Labels };
    hosts.set(host, { ...node, Spec: { ...node.Spec, Labels } });
  }
  return [...hosts.values()];
}

const FILE_FORMAT = 'docker-swarm-1';

const optionalStringMap = optional(dictionary(text));
const optionalString = optional(text);
const optionalBoolean = optional(flag);
const driverShape = optional(objectWith({ Name: optionalString, Options: optionalStringMap }));
const secretOrConfigShape = objectWith({
  Spec: objectWith({
    Name: name,
    Labels: optionalStringMap,
    Data: optional(base64),
    Templating: driverShape,
    Driver: driverShape,
  }),
});
const subnetShape = objectWith({ Subnet: optionalString, IPRange: optionalString, Gateway: optionalString });

/**
 * Validates the file's JSON: returns a description of the first problem, or undefined. Covers only what the migration
 * relies on. The rest of each service is checked later, so that an invalid service is skipped instead of failing the
 * whole file.
 */
const SAVED_SWARM_SHAPE = objectWith({
  nodes: list(
    objectWith({
      ID: optionalString,
      Spec: objectWith({ Labels: optionalStringMap, Role: optionalString, Availability: optionalString }),
      Description: optional(objectWith({ Hostname: optionalString })),
    }),
  ),
  networks: list(
    objectWith({
      Name: name,
      Id: optionalString,
      Driver: optionalString,
      Labels: optionalStringMap,
      Options: optionalStringMap,
      EnableIPv6: optionalBoolean,
      Internal: optionalBoolean,
      Attachable: optionalBoolean,
      Ingress: optionalBoolean,
      IPAM: optional(
        objectWith({ Driver: optionalString, Options: optionalStringMap, Config: optional(list(subnetShape)) }),
      ),
    }),
  ),
  secrets: list(secretOrConfigShape),
  configs: list(secretOrConfigShape),
  services: list(objectWith({ ID: optionalString, Spec: objectWith({ Name: name }) })),
  places: dictionary(optional(list(text))),
});

export const encodeSwarm = (swarm: DockerSwarm): string =>
  `${JSON.stringify({ format: FILE_FORMAT, ...swarm }, null, 2)}\n`;

/** Throws FILE_UNREADABLE, whose message contains `path`. */
export function decodeSwarm(file: Uint8Array, path: string): DockerSwarm {
  const unreadableError = (detail: string): Error => swarmError('FILE_UNREADABLE', { path, detail });
  const decoded = decodeText(file);
  if ('error' in decoded) throw unreadableError(decoded.error);
  let parsed: Partial<DockerSwarm & { format: string }> | null;
  try {
    parsed = JSON.parse(decoded.text) as typeof parsed;
  } catch (error) {
    // The parser's own message may contain parts of a secret.
    const [, position] = / at position (\d+)/.exec(getErrorMessage(error)) ?? [];
    const where = position === undefined ? '' : ` (line ${decoded.text.slice(0, Number(position)).split('\n').length})`;
    throw unreadableError(`it is not JSON, or not the whole file${where}`);
  }
  if (parsed?.format !== FILE_FORMAT)
    throw unreadableError('it was not written by "swarm migrate save", or by a newer version of it');
  const { init = '', nodes = [], networks = [], secrets = [], configs = [], services = [], places = {} } = parsed;
  const swarm = { init, nodes, networks, secrets, configs, services, places };
  const problem = SAVED_SWARM_SHAPE(swarm, '');
  if (problem !== undefined) throw unreadableError(problem);
  return swarm;
}
