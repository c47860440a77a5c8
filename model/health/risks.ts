/**
 * Finds the risks of `swarm status`: nothing has failed, but data, a secret or a right result is at stake until a user
 * acts. They cause no alert, and yet a swarm with a risk is not reported as well.
 */
import { parseTime } from '../../lib/clock.js';
import { formatCount } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { DataAtRisk } from '../../proto/gen/swarm/v1/DataAtRisk.js';
import type { BackupSkip, ServiceSpec, Volume } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { describeNameConflicts } from '../network/ambiguous-names.js';
import { getNodeName } from '../node/name.js';
import { findOnlyManager, hasRecoveryKey, listWorkersWithCopy } from '../node/worker-copies.js';
import { describeMissingBackups, listStackData } from '../stack/backup-coverage.js';
import { ADD_STACK_BACKUP_ADVICE } from '../stack/backup.js';
import { isInProject } from '../stack/folder-coverage.js';
import { formatSuspectStackBackupAdvice } from '../stack/operation-text.js';
import { isBuiltIn } from '../volume/built-in.js';
import { isUnknownRepository } from '../volume/held.js';
import { createNodeNameLookup } from '../volume/refs.js';
import { describePlainTraffic } from './encryption.js';
import type { HealthContext, HealthView } from './problem.js';

export function listRisks(
  context: HealthContext,
  specs: readonly ServiceSpec[],
  dataAtRisk: readonly DataAtRisk[],
): string[] {
  const { view } = context;
  return [
    ...describePlainTraffic(view.cluster(), [...view.nodes.values()]),
    ...describeUnprotectedData(view, specs, dataAtRisk),
    ...describeSecondaryFailures(context),
    ...describeUnprotectedManager(view),
    ...describeUnknownBackups(view),
    ...describeNameConflicts(specs, {
      getNetworkName: (id) => view.networks.get(id)?.spec.name ?? id,
      readConfig: ({ config_id }) => view.configs.get(config_id)?.spec.data.toString() ?? '',
    }),
  ];
}

/**
 * The alerts about backups are left to the `x-backup`, so that none of these can hide one. A skip is no risk, since an
 * `x-backup` is its cure.
 */
const describeSecondaryFailures = ({ view, now }: HealthContext): string[] =>
  [...view.stackBackups.values()].flatMap(({ id, secondary }) => {
    if (!secondary || secondary.status.last_turn === '') return [];
    const { failure, suspect, last_good_at } = secondary.status;
    const isLasting = now > parseTime(last_good_at || secondary.unsaved_since) + limits.default_backup_grace_ms;
    if (failure !== '' && isLasting) return `the default backups of the stack ${id} fail: ${failure}`;
    return suspect
      ? `the last default backup of the stack ${id} is suspect. ${formatSuspectStackBackupAdvice(id)}`
      : [];
  });

/** The workers' backups cannot be opened without the managers' state. A swarm without services has little to lose. */
function describeUnprotectedManager(view: HealthView): string[] {
  const hasWorker = Iterator.from(view.nodes.values()).some((node) => !node.manager_status && node.description);
  if (!hasWorker || !findOnlyManager(view) || Iterator.from(view.services.values()).next().done) return [];
  if (!hasRecoveryKey(view.cluster()))
    return ['no worker can take the place of the only manager. Get a key for that with "swarm manager recovery-key"'];
  const workers = listWorkersWithCopy(view);
  if (workers.length === 0)
    return ['no worker keeps a backup of the only manager, since their version is too old. Upgrade them'];
  return workers.flatMap((node) => {
    const failure = view.cluster()?.worker_copy_failures[node.id];
    return failure ? `${getNodeName(node)} lacks a current backup of the only manager: ${failure}` : [];
  });
}

function describeUnknownBackups(view: HealthView): string[] {
  const unknown = [...view.heldRepositories.values()].filter(isUnknownRepository);
  const nodeNames = createNodeNameLookup(view);
  return [...Map.groupBy(unknown, ({ stack }) => stack)].map(([stack, records]) => {
    const folders = records.map(({ id, node_id }) => `swarm-backups/${id} on ${nodeNames.get(node_id) ?? node_id}`);
    const [owner, name] = stack === '' ? ['an unknown stack', 'STACK'] : [`the stack ${stack}`, shellQuote(stack)];
    return (
      `backups of ${owner} may be the only copy of data that the managers do not know: ${formatShortList(folders)}. ` +
      `${stack === '' ? 'If this swarm has made them' : 'To restore them'}, find their set with "swarm stack backups ${name}", ` +
      `and use "swarm stack restore --set ID ${name}". To delete them, remove these folders from the engine's data directory`
    );
  });
}

const ADD_TARGET_ADVICE = `create a backup target, and ${ADD_STACK_BACKUP_ADVICE}`;

const describeCount = (group: readonly unknown[], text: string): string[] =>
  group.length === 0 ? [] : [`${formatCount(group.length, 'volume')} ${group.length === 1 ? 'has' : 'have'} ${text}`];

/**
 * The report lists the unprotected volumes by name already. Data that has opted out of backups is no risk, nor is a
 * volume whose first default backup is to come.
 */
function describeUnprotectedData(
  view: HealthView,
  specs: readonly ServiceSpec[],
  dataAtRisk: readonly DataAtRisk[],
): string[] {
  const volumes = [...view.volumes.values()];
  const locations = listStackData(specs, volumes, view.cluster(), (stack, path) => isInProject(view, stack, path));
  const listVolumes = (test: (risk: DataAtRisk) => boolean): Volume[] =>
    dataAtRisk.flatMap((risk) => (test(risk) && view.volumes.get(risk.volume)) || []);
  const unprotected = listVolumes(({ protection }) => protection === 'none');
  const listSources = ({ name, policy }: Volume): string[] => [name, policy.source];
  const [wanted, listed] = [new Set(locations.map(({ source }) => source)), new Set(unprotected.flatMap(listSources))];
  const isWanted = (volume: Volume): boolean => listSources(volume).some((source) => wanted.has(source));
  // The copy of one replica names no service.
  const isOutsideStacks = ({ services, creator }: Volume): boolean =>
    services.length === 0
      ? creator === ''
      : !services.some((name) => view.services.byName(name)?.spec.labels[STACK_LABEL]);
  const withoutPolicy = unprotected.filter(({ policy }) => !policy.backup);
  const unstarted = unprotected.filter(({ policy }) => policy.backup && !isBuiltIn(policy.backup));
  const besideData = listVolumes(({ backup_place }) => backup_place === 'same host').filter(
    ({ secondary, backup_status }) => !secondary || backup_status.last_good_at !== '',
  );
  return [
    ...describeSkips(listVolumes(({ protection }) => protection === 'none' || protection === 'backup')),
    ...describeCount(
      withoutPolicy.filter(isWanted),
      'no backup, since the swarm makes no default backups. Use "swarm update --default-backups" once all managers are upgraded',
    ),
    ...describeCount(
      withoutPolicy.filter((volume) => !isWanted(volume) && isOutsideStacks(volume)),
      'no backup, since only stacks are backed up by default. Deploy its service from a stack file',
    ),
    ...describeCount(unstarted, 'no backup yet. To make one now, use "swarm stack backup" or "swarm volume backup"'),
    ...describeCount(besideData, `a backup only on the same host. Add a node, or ${ADD_TARGET_ADVICE}`),
    ...describeMissingBackups(locations.filter(({ source }) => !listed.has(source))),
  ];
}

/** The message of a skip has its cure, but the other methods and their settings need a target. */
const SKIP_ADVICE: Partial<Record<BackupSkip['cause'], string>> = { not_frozen: `. For that, ${ADD_TARGET_ADVICE}` };

/** Returns one sentence for each cause, however many volumes it concerns. */
function describeSkips(volumes: readonly Volume[]): string[] {
  const skipped = volumes.flatMap(({ id, policy, backup_status: { skip } }) =>
    skip && isBuiltIn(policy.backup) ? { id, ...skip } : [],
  );
  return [...Map.groupBy(skipped, ({ cause }) => cause)].map(
    ([cause, group]) =>
      `default backups leave out ${formatShortList(group.map(({ id }) => id))}: ${group[0]?.message}${SKIP_ADVICE[cause] ?? ''}`,
  );
}
