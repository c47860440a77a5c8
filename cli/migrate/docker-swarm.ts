/**
 * The file format of a saved Docker Swarm: its objects as the Docker API shows them, reduced to what a new swarm needs.
 * `swarm migrate save` writes the file, and `swarm migrate load` reads it.
 */
import type { DockerNetwork } from '../../model/json/network-spec.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { decodeText } from '../../lib/decode-text.js';
import { base64, flag, listOf, mapOf, name, objectWith, optional, text } from './shape.js';

type Labels = Record<string, string> | null;

export interface DockerNode {
  ID: string;
  Spec: { Labels?: Labels; Role?: string; Availability?: string };
  Description?: { Hostname?: string };
}
export interface DockerPayload {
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
  secrets: DockerPayload[];
  configs: DockerPayload[];
  services: DockerService[];
  /** The names of the hosts on which tasks were running, keyed by service id. */
  places: Record<string, string[]>;
}

/**
 * A host that has left and joined again is listed twice. Returns the last node of each host, with the labels of all of
 * its nodes.
 */
export function hostsOf<One extends DockerNode>(nodes: readonly One[]): One[] {
  const hosts = new Map<string, One>();
  for (const node of nodes) {
    const host = node.Description?.Hostname ?? '';
    const Labels = { ...hosts.get(host)?.Spec.Labels, ...node.Spec.Labels };
    hosts.set(host, { ...node, Spec: { ...node.Spec, Labels } });
  }
  return [...hosts.values()];
}

const FORMAT = 'docker-swarm-1';

const texts = optional(mapOf(text));
const someText = optional(text);
const someFlag = optional(flag);
const driver = optional(objectWith({ Name: someText, Options: texts }));
const payload = objectWith({
  Spec: objectWith({ Name: name, Labels: texts, Data: optional(base64), Templating: driver, Driver: driver }),
});
const subnet = objectWith({ Subnet: someText, IPRange: someText, Gateway: someText });

/**
 * Covers only what the migration plan relies on. The plan checks the rest of each service itself, and skips only a
 * service that is invalid.
 */
const SAVED = objectWith({
  nodes: listOf(
    objectWith({
      ID: someText,
      Spec: objectWith({ Labels: texts, Role: someText, Availability: someText }),
      Description: optional(objectWith({ Hostname: someText })),
    }),
  ),
  networks: listOf(
    objectWith({
      Name: name,
      Id: someText,
      Driver: someText,
      Labels: texts,
      Options: texts,
      EnableIPv6: someFlag,
      Internal: someFlag,
      Attachable: someFlag,
      Ingress: someFlag,
      IPAM: optional(objectWith({ Driver: someText, Options: texts, Config: optional(listOf(subnet)) })),
    }),
  ),
  secrets: listOf(payload),
  configs: listOf(payload),
  services: listOf(objectWith({ ID: someText, Spec: objectWith({ Name: name }) })),
  places: mapOf(optional(listOf(text))),
});

export const encodeSwarm = (swarm: DockerSwarm): string => `${JSON.stringify({ format: FORMAT, ...swarm }, null, 2)}\n`;

/** Throws FILE_UNREADABLE, whose message contains `path`. */
export function decodeSwarm(file: Uint8Array, path: string): DockerSwarm {
  const refuse = (detail: string): Error => swarmError('FILE_UNREADABLE', { path, detail });
  const decoded = decodeText(file);
  if ('error' in decoded) throw refuse(decoded.error);
  let read: Partial<DockerSwarm & { format: string }> | null;
  try {
    read = JSON.parse(decoded.text) as typeof read;
  } catch (error) {
    // The parser's own message may contain parts of a secret.
    const [, position] = / at position (\d+)/.exec(messageOf(error)) ?? [];
    const where = position === undefined ? '' : ` (line ${decoded.text.slice(0, Number(position)).split('\n').length})`;
    throw refuse(`it is not JSON, or not the whole file${where}`);
  }
  if (read?.format !== FORMAT) throw refuse('it was not written by "swarm migrate save", or by a newer version of it');
  const { init = '', nodes = [], networks = [], secrets = [], configs = [], services = [], places = {} } = read;
  const swarm = { init, nodes, networks, secrets, configs, services, places };
  const problem = SAVED(swarm, '');
  if (problem !== undefined) throw refuse(problem);
  return swarm;
}
