/** Warnings about the data of local volumes that depend on the cluster's state. */
import { SwarmError } from '../../lib/errors.js';
import { someOf } from '../../lib/some-of.js';
import type { ServiceSpec } from '../../proto/types.js';
import { isNamedAfter } from '../access/volume-owners.js';
import { EXEC_LABEL, isExecOff } from '../labels.js';
import { nodeName } from '../node/name.js';
import { localVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { mountedVolumes } from '../stack/own-volumes.js';
import { isSharedBy } from '../volume/binding.js';
import { runsCommands } from '../volume/methods/table.js';
import { movedVolumeWarnings, strandedWarnings } from './moved-volumes.js';
import type { Proposal, RuleAccess } from './proposal.js';
import { newServiceRenamings, renamedVolumeWarnings, type Renaming } from './renamed-volumes.js';
import { needsOf, nodesFor, volumeFacts, type VolumeFacts } from './volume-facts.js';

export async function volumeWarnings(proposal: Proposal, access: RuleAccess): Promise<string[]> {
  const services = proposal.services.filter(({ spec }) => localVolumes(spec.task_template).length > 0);
  if (services.length === 0) return [];
  const facts = await volumeFacts(access);
  const moved = await movedVolumeWarnings(proposal, access, facts);
  if (!facts) return moved;
  const specs = services.map(({ spec }) => spec);
  const ofEach = services.flatMap(({ spec, before }) => [
    ...renamedVolumeWarnings(spec, before, facts),
    ...warnOfOtherCreators(spec, before, facts),
    ...strandedWarnings(spec, facts),
    ...separateDataWarnings(spec, before, specs.slice(0, specs.indexOf(spec)), facts),
    ...execOffWarnings(spec, facts),
  ]);
  const renamings = services.flatMap(({ spec, before }) => (before ? [] : newServiceRenamings(spec, specs, facts)));
  return [...moved, ...(await unlessPresent(renamings, access)), ...new Set(ofEach), ...unchosenWarnings(specs, facts)];
}

/** Drops the warnings about new volumes that an engine already has, for example from Docker Compose. */
async function unlessPresent(renamings: readonly Renaming[], { cluster, call }: RuleAccess): Promise<string[]> {
  if (renamings.length === 0) return [];
  const volumes = renamings.map(({ source }) => source);
  const found = await cluster.findComposeProjects({ volumes, is_quick: false }, call).catch((error: unknown) => {
    if (!(error instanceof SwarmError)) throw error; // a SwarmError means an older manager, or no permission
  });
  return renamings.filter(({ source }) => !found?.existing_volumes.includes(source)).map(({ text }) => text);
}

/**
 * Warns if nobody has chosen what happens when a volume's node is lost. An upgraded cluster keeps its old behaviour
 * (start empty) until somebody does. A service that fits only one node is not at risk.
 */
export function unchosenWarnings(specs: readonly ServiceSpec[], facts: VolumeFacts): string[] {
  if (facts.cluster.spec.on_loss !== 'inherit') return [];
  const atRisk = specs.filter(
    (spec) => needsOf(spec, facts).some(({ isChosen }) => !isChosen) && nodesFor(spec, facts).length > 1,
  );
  if (atRisk.length === 0) return [];
  const names = someOf(atRisk.map(({ name }) => name).sort(), NAMES_SHOWN);
  return [
    `if a node is lost, these services start on another one with empty volumes: ${names}. To let them wait for their data, run "swarm update --on-loss wait"`,
  ];
}
const NAMES_SHOWN = 20;

/**
 * Warns once if a stack's volume has the same full name as another stack's, as with "shop" + "db_data" and "shop_db" +
 * "data".
 */
function warnOfOtherCreators(spec: ServiceSpec, before: ServiceSpec | null, { volumes }: VolumeFacts): string[] {
  const had = new Set(before ? mountedVolumes(before).map(([name]) => name) : []);
  return mountedVolumes(spec).flatMap(([name, stack]) => {
    if (had.has(name) || !isNamedAfter(name, stack)) return [];
    const other = volumes.find((one) => one.name === name && one.creator !== '' && one.creator !== stack);
    if (!other) return [];
    return `volume ${name} belongs to the stack ${other.creator}, which has created it, so both stacks get the same data. Give it another name, or declare it as external`;
  });
}

function execOffWarnings({ volumes, labels }: ServiceSpec, { cluster }: VolumeFacts): string[] {
  if (!cluster.spec.exec_off && !isExecOff(labels)) return [];
  const cause = cluster.spec.exec_off ? '"swarm update --exec=off"' : `the label ${EXEC_LABEL}=off`;
  return volumes
    .filter(({ backup }) => backup && runsCommands(backup))
    .map(({ source }) => `volume ${source}: its backups will fail, since ${cause} forbids the commands of x-backup`);
}

/**
 * Warns once, when a service gets a volume name that other services use on other nodes. `earlier` are the preceding
 * services of the same change.
 */
function separateDataWarnings(
  spec: ServiceSpec,
  before: ServiceSpec | null,
  earlier: readonly ServiceSpec[],
  facts: VolumeFacts,
): string[] {
  if (isJob(spec)) return []; // a job waits for the other service's data
  const own = nodesFor(spec, facts);
  const isApart = (ids: readonly string[]): boolean => ids.length > 0 && !own.some(({ id }) => ids.includes(id));
  const had = before ? localVolumes(before.task_template) : [];
  return needsOf(spec, facts).flatMap(({ source, name, record }) => {
    if (record || had.includes(source) || isSharedBy(spec, source) || own.length === 0) return [];
    const used = facts.volumes.filter((one) => one.name === name && one.in_use && !one.has_driver);
    const stored = used.flatMap(({ services, node_id }) => {
      const home = facts.nodes.find(({ id }) => id === node_id);
      return services.length > 0 && home ? [{ user: `${services.at(-1)} on ${nodeName(home)}`, ids: [node_id] }] : [];
    });
    const coming = earlier
      .filter((other) => !isJob(other) && needsOf(other, facts).some((need) => need.name === name && !need.record))
      .map((other) => ({ user: other.name, ids: nodesFor(other, facts).map(({ id }) => id) }));
    const others = [...stored, ...coming];
    if (others.length === 0 || !others.every(({ ids }) => isApart(ids))) return [];
    return [
      `${spec.name}: its volume ${name} is a separate copy from that of ${someOf(others.map(({ user }) => user))}, since their constraints keep them on different nodes`,
    ];
  });
}
