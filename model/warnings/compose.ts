/**
 * Warns in a stack's deploy plan about what Docker Compose has on the nodes: containers that still run, and their data.
 */
import { SwarmError } from '../../lib/errors.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { ComposeMount } from '../../proto/gen/swarm/v1/ComposeMount.js';
import type { ComposeProject } from '../../proto/gen/swarm/v1/ComposeProject.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { isWithin, mayHaveData } from '../host-paths/binds.js';
import { shortName, STACK_LABEL } from '../labels.js';
import { dataWarnings, type ComposeFacts } from './compose-data.js';
import type { Proposal } from './proposal.js';

/** A resource that a service and a Compose container cannot both use. */
interface Claim {
  kind: 'volume' | 'folder' | 'port';
  name: string;
  isReadOnly: boolean;
}

/** There are no warnings if the manager is older, or the caller is not an administrator. */
export async function composeWarnings(
  { services, forecast, filled = [] }: Proposal,
  { cluster, call }: ClusterAccess<'findComposeProjects'>,
): Promise<string[]> {
  const stack = services[0]?.spec.labels[STACK_LABEL];
  if (!forecast || stack === undefined) return [];
  const claims = services.flatMap(({ spec }) => claimsOf(spec));
  const had = new Set(services.flatMap(({ before }) => (before ? claimsOf(before) : [])).map(textOf));
  const added = claims.filter((claim) => !had.has(textOf(claim)));
  const hasNewService = services.some(({ before }) => !before);
  if (claims.length === 0 && !hasNewService) return [];
  const volumes = [...new Set(added.filter(({ kind }) => kind === 'volume').map(({ name }) => name))];
  try {
    const is_quick = added.length === 0 && !hasNewService;
    const { projects, existing_volumes } = await cluster.findComposeProjects({ volumes, is_quick }, call);
    const missing = volumes.filter((name) => !existing_volumes.includes(name) && !filled.includes(name));
    const facts: ComposeFacts = { stack, services, projects, added: volumes, missing };
    // Another project may share a folder on purpose, so it is only reported when the stack first claims the resource.
    const running = projects.flatMap((one) => runningWarnings(one, one.name === stack ? claims : added, facts));
    return [...running, ...dataWarnings(facts)];
  } catch (error) {
    if (error instanceof SwarmError) return [];
    throw error;
  }
}

const textOf = ({ kind, name }: Claim): string => `the ${kind} ${name}`;

function claimOfMount({ type, source: name, read_only: isReadOnly }: Omit<ComposeMount, 'target'>): Claim[] {
  if (type === 'volume' && name !== '') return [{ kind: 'volume', name, isReadOnly }];
  return type === 'bind' && mayHaveData(name) ? [{ kind: 'folder', name, isReadOnly }] : [];
}

/** `port` has the form "tcp/8080". */
const claimOfPort = (port: string): Claim => ({
  kind: 'port',
  name: port.split('/').reverse().join('/'),
  isReadOnly: false,
});

const claimsOf = ({ task_template, endpoint_spec }: ServiceSpec): Claim[] => [
  ...task_template.container_spec.mounts.flatMap(claimOfMount),
  ...(endpoint_spec?.ports ?? [])
    .filter(({ published_port }) => published_port > 0)
    .map(({ protocol, published_port }) => claimOfPort(`${protocol}/${published_port}`)),
];

function collide(a: Claim, b: Claim): boolean {
  if (a.kind !== b.kind || (a.isReadOnly && b.isReadOnly)) return false;
  if (a.kind !== 'folder') return a.name === b.name;
  // A read-only mount of a whole tree, as for a backup, does not conflict with mounts inside it.
  const covers = (outer: Claim, inner: Claim): boolean => !outer.isReadOnly && isWithin(inner.name, outer.name);
  return covers(a, b) || covers(b, a);
}

function runningWarnings(
  project: ComposeProject,
  claims: readonly Claim[],
  { stack, services }: ComposeFacts,
): string[] {
  const { name, node, folder, containers } = project;
  const running = containers.filter(({ is_running }) => is_running);
  const theirs = running.flatMap(({ mounts, ports }) => [...mounts.flatMap(claimOfMount), ...ports.map(claimOfPort)]);
  const shared = [...new Set(claims.filter((claim) => theirs.some((other) => collide(claim, other))).map(textOf))];
  const keys = name === stack ? services.map(({ spec }) => shortName(stack, spec.name)) : [];
  const twins = keys.filter((key) => running.some(({ service }) => service === key));
  if (shared.length + twins.length === 0) return [];
  const what = shared.length > 0 ? `which also uses ${someOf(shared)}` : `so ${someOf(twins)} would run twice`;
  const down = folder === '' ? `"docker compose -p ${shellQuote(name)} down"` : `"docker compose down" in ${folder}`;
  return [
    `Docker Compose still runs the project ${name} on ${node}, ${what}. First run ${down} on that host, without -v, which would delete its volumes`,
  ];
}
