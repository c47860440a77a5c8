/**
 * Plans a migration from Docker Swarm: given an export (`saved`) of the old cluster's objects, decides which of them to
 * create in this swarm, and which warnings to show. No I/O.
 */
import { parseServiceSpec } from '../../model/json/service-spec.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { computeLabeledFields, formatVolumeLabel } from '../../model/service/field-labels.js';
import { isDisposableVolume } from '../../model/volume/default-copies.js';
import { decideSharing } from '../../model/volume/default-sharing.js';
import { buildFirstSlotTask } from '../../model/volume/policy.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { fromApiJson } from '../../proto/api-json-read.js';
import { makePlacement } from '../../proto/blank.js';
import { formatConstraint, parseConstraint } from '../../model/service/constraint.js';
import type { ConfigSpecInput } from '../../proto/gen/swarm/v1/ConfigSpec.js';
import type { SecretSpecInput } from '../../proto/gen/swarm/v1/SecretSpec.js';
import { findHostFolder } from '../../model/directories/storage.js';
import { listLocalVolumes } from '../../model/service/local-volumes.js';
import { makeConfig, makeSecret, makeServiceSpec } from '../../proto/objects.js';
import { isJob } from '../../model/service/mode.js';
import type { Config, Node, Secret, ServiceSpec, TaskSpec } from '../../proto/types.js';
import { compareNaturally } from '../../lib/human.js';
import {
  listServiceHosts,
  mergeNodesByHost,
  type DockerSecretOrConfig,
  type DockerService,
  type DockerSwarm,
} from './docker-swarm.js';
import { planNetworks, type NetworkMigrationPlan, type ExistingNetworks } from './networks.js';

export interface ExistingObjects extends ExistingNetworks {
  /** Names of the objects that exist already. These are not changed. */
  secrets: ReadonlySet<string>;
  configs: ReadonlySet<string>;
  services: ReadonlySet<string>;
}

export interface MigrationPlan extends NetworkMigrationPlan {
  secrets: Secret['spec'][];
  configs: Config['spec'][];
  /** Labels that nodes do not have yet. */
  labels: { node: Node; labels: Record<string, string> }[];
  /**
   * Services refer to networks, secrets and configs by name, not by id. `host` is the host that has the service's data,
   * where the service must stay.
   */
  services: { spec: ServiceSpec; host: string | undefined }[];
  /** The services that cannot run here as they have. */
  refusals: { name: string; why: string }[];
  warnings: string[];
}

export function planMigration(saved: DockerSwarm, existing: ExistingObjects): MigrationPlan {
  const warnings: string[] = [];
  const selectMissing = <Item extends DockerSecretOrConfig | DockerService>(
    objects: readonly Item[],
    names: ReadonlySet<string>,
  ): Item[] =>
    objects.filter(({ Spec }) => !names.has(Spec.Name)).sort((a, b) => compareNaturally(a.Spec.Name, b.Spec.Name));
  const networks = planNetworks(saved, existing, warnings);
  const secrets = selectMissing(saved.secrets, existing.secrets).filter(({ Spec }) => {
    if (Spec.Data === undefined) warnings.push(`secret ${Spec.Name}: its data was not saved, so create it by hand`);
    return Spec.Data !== undefined;
  });
  const labels = planNodeLabels(saved, existing.nodes, warnings);
  const refusals: MigrationPlan['refusals'] = [];
  const services = selectMissing(saved.services, existing.services).flatMap((service) => {
    try {
      return planService(service, saved, warnings) ?? [];
    } catch (error) {
      refusals.push({ name: service.Spec.Name, why: getErrorMessage(error) });
      return [];
    }
  });
  return {
    ...networks,
    secrets: secrets.map(({ Spec }) => makeSecret({ spec: fromApiJson<SecretSpecInput>('SecretSpec', Spec) }).spec),
    configs: selectMissing(saved.configs, existing.configs).map(
      ({ Spec }) => makeConfig({ spec: fromApiJson<ConfigSpecInput>('ConfigSpec', Spec) }).spec,
    ),
    labels,
    services,
    refusals,
    warnings,
  };
}

function planNodeLabels(saved: DockerSwarm, nodes: readonly Node[], warnings: string[]): MigrationPlan['labels'] {
  const absentHosts: string[] = [];
  const formerManagers: string[] = [];
  const labelUpdates = mergeNodesByHost(saved.nodes).flatMap(({ Spec, Description }) => {
    const host = Description?.Hostname ?? '';
    const node = nodes.find(({ description }) => description?.hostname === host);
    if (!node) {
      absentHosts.push(host);
      return [];
    }
    if (Spec.Availability !== 'active' && node.spec.availability === 'active')
      warnings.push(
        `node ${host} was set to "${Spec.Availability}", and is "active" here: see "swarm node update --availability"`,
      );
    if (Spec.Role === 'manager' && node.spec.role !== 'manager') formerManagers.push(host);
    const labels = Object.entries(Spec.Labels ?? {}).filter(([key]) => !Object.hasOwn(node.spec.labels, key));
    return labels.length > 0 ? [{ node, labels: Object.fromEntries(labels) }] : [];
  });
  if (formerManagers.length > 0)
    warnings.push(
      `managers of the Docker Swarm that are workers here: ${formerManagers.sort().join(', ')}. To change that: swarm node promote ${formerManagers.map(shellQuote).join(' ')}`,
    );
  if (absentHosts.length > 0)
    warnings.push(
      `not in this swarm yet: ${absentHosts.sort().join(', ')}. When they have joined, run this command again to copy their labels`,
    );
  return labelUpdates;
}

/**
 * Converts a saved service, with its references by name instead of id. Returns undefined if the service is left out.
 * `networks_beside` is cleared: it only records that an old client has put the networks outside of the task template.
 */
function planService(
  { ID, Spec }: DockerService,
  saved: DockerSwarm,
  warnings: string[],
): MigrationPlan['services'][number] | undefined {
  const parsed = makeServiceSpec({ ...parseServiceSpec(Spec), networks_beside: false });
  const spec = { ...parsed, ...computeLabeledFields(parsed, null) };
  if (isJob(spec)) {
    warnings.push(`service ${spec.name} is left out: it is a job, and would run again`);
    return undefined;
  }
  const task = spec.task_template;
  for (const network of task.networks) {
    const { Name } = saved.networks.find(({ Id }) => Id === network.target) ?? {};
    network.target = Name ?? network.target;
  }
  for (const secret of task.container_spec.secrets) secret.secret_id = '';
  for (const config of task.container_spec.configs) config.config_id = '';
  if (task.placement)
    task.placement.constraints = task.placement.constraints.map((text) => toHostnameConstraint(text, saved));
  if (!spec.mode.replicated || saved.nodes.length <= 1) return { spec, host: undefined };
  const hosts = listServiceHosts(ID, saved);
  if (hosts.length > 1) checkCopiesStaySeparate(spec, hosts);
  const isEverywhere =
    spec.mode.replicated.replicas >= hosts.length && hosts.length === mergeNodesByHost(saved.nodes).length;
  return { spec, host: isEverywhere && hosts.length > 1 ? undefined : pinToDataHost(spec, hosts, warnings) };
}

/**
 * Throws if replicas that each have a copy of a volume would share one. They would lose the other copies, and could not
 * start at all if the latest copies of two volumes are on different hosts.
 */
function checkCopiesStaySeparate(spec: ServiceSpec, hosts: readonly string[]): void {
  const { shared_volumes: shared } = decideSharing({ spec, docker_semantics: true }, undefined, {
    cluster: { feature_level: FEATURE_LEVEL },
    listRecords: () => [],
    listSpecs: () => [],
    hasDatabase: () => false,
  });
  if (shared.length === 0) return;
  const labels = shared.map((source) => shellQuote(`${formatVolumeLabel('x-shared', source)}=false`));
  throw swarmError('USAGE', {
    why: `its replicas on ${formatShortList(hosts)} each have a copy of ${formatShortList(shared)}, and would share one here, since it may hold a database. If the copies are meant to differ, give the service the label ${labels.join(' and ')}, and save again`,
  });
}

/** Replaces a node id with the host name: nodes have other ids in the new swarm, but the same host names. */
function toHostnameConstraint(text: string, { nodes }: DockerSwarm): string {
  const constraint = parseConstraint(text);
  const host = constraint.key === 'node.id' && nodes.find(({ ID }) => ID === constraint.value)?.Description?.Hostname;
  return host ? formatConstraint({ ...constraint, key: 'node.hostname', value: host }) : text;
}

/**
 * Adds a constraint for the host that has the service's data, and returns that host. Otherwise the task could start on
 * another host, with an empty volume. After the first start, the managers remember where volumes are, but not where
 * bind-mounted folders are, so for those the user is told to keep the constraint.
 */
function pinToDataHost(spec: ServiceSpec, hosts: readonly string[], warnings: string[]): string | undefined {
  const { name, task_template: task } = spec;
  const folders = listWritableBindMounts(task);
  const hasReplicas = (spec.mode.replicated?.replicas ?? 0) > 1;
  const volumes = listLocalVolumes(task).filter(
    (source) => !(hasReplicas && isDisposableVolume(buildFirstSlotTask(spec), source)),
  );
  const data = [...volumes, ...folders];
  if (data.length === 0) return undefined;
  const [host, ...others] = hosts;
  if (host === undefined || others.length > 0) {
    const where = host === undefined ? 'was not running' : `was running on ${hosts.join(', ')}`;
    warnings.push(
      `service ${name} has data on its node (${data.join(', ')}) and ${where}: check where its tasks start`,
    );
    return undefined;
  }
  const placement = (task.placement ??= makePlacement());
  const constraint = formatConstraint({ key: 'node.hostname', equal: true, value: host });
  if (!placement.constraints.includes(constraint)) {
    placement.constraints.push(constraint);
    if (folders.length > 0)
      warnings.push(
        `service ${name} must stay on ${host}, where ${folders.join(', ')} is: add the constraint ${constraint} to its stack file`,
      );
  }
  return host;
}

/** Folders that every host has. */
const SYSTEM_FOLDERS = /^\/(dev|etc|proc|run|sys|var\/run)(\/|$)/;

const listWritableBindMounts = ({ container_spec: { mounts } }: TaskSpec): string[] =>
  mounts
    .flatMap((mount) => (mount.read_only ? [] : (findHostFolder(mount) ?? [])))
    .filter((folder) => !SYSTEM_FOLDERS.test(folder));
