/**
 * The steps of planning a deploy that must query the cluster about backups, for a stack whose file has a top-level
 * `x-backup` key, which requests scheduled backups of the whole stack. Each volume is backed up by a "method". For a
 * service that it recognizes as PostgreSQL, the planner infers the method `postgres`, which runs commands in the
 * database's task and archives its WAL. The fallback method `stop` pauses the tasks during the backup.
 */
import { SwarmError, swarmError } from '../../lib/errors.js';
import { formatSpan } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { resolvesWithin } from '../../lib/timeout.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isCoveredByStackBackup } from '../../model/stack/backup.js';
import { formatPinExpiry, listPins } from '../../model/stack/pinned-sets.js';
import {
  formatSealedVariableAdvice,
  describeSealedVariables,
  findHidingVariables,
} from '../../model/variables/deciding-values.js';
import { hasExplicitPolicy, listArchivedVolumes, listNamedVolumeSources } from '../../model/volume/policy.js';
import { truncateToSecond } from '../../model/volume/spans.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { makeVolumePolicy } from '../../proto/blank.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { BackupSet, Service } from '../../proto/types.js';
import type { StackSpecs } from '../../stackfiles/stack-specs.js';
import type { DeployContext } from '../context.js';

/**
 * If the cluster forbids running commands in tasks (`exec_off`), drops the inferred method `postgres`, so that
 * databases use `stop`. Methods that the stack files name explicitly stay.
 */
export async function withFeasibleBackups(
  { cluster, call }: DeployContext<'getCluster'>,
  wanted: StackSpecs,
): Promise<StackSpecs> {
  const { inferredBackups: inferred = [] } = wanted;
  if (inferred.length === 0 || !(await cluster.getCluster({}, call)).spec.exec_off) return wanted;
  const services = wanted.services.map((spec) => ({
    ...spec,
    volumes: (spec.volumes ?? [])
      .map((policy) => makeVolumePolicy(inferred.includes(policy.source ?? '') ? { ...policy, backup: null } : policy))
      .filter(hasExplicitPolicy),
  }));
  return { ...wanted, services };
}

/**
 * Throws VARIABLE_SEALED if a deploy would end a database's WAL archiving, or rule out its standby server, only because
 * the planner cannot recognize the database. That happens if the service uses a sealed variable (a secret value stored
 * in the cluster, which the planner cannot read) in a setting by which the planner recognizes PostgreSQL. Such a
 * variable "hides" the database. That database would then get the method `stop`.
 */
export function checkDatabasesRecognized(stack: string, wanted: StackSpecs, existing: readonly Service[]): void {
  const archivedVolumes = existing.flatMap(({ spec }) => listArchivedVolumes(spec));
  for (const input of wanted.services.filter(({ stack_backup }) => stack_backup)) {
    const spec = makeServiceSpec(input);
    const sealedVariables = findHidingVariables(spec.task_template.container_spec);
    const volume = listNamedVolumeSources(spec.task_template).find((source) => {
      const policy = spec.volumes.find((candidate) => candidate.source === source);
      return (
        isCoveredByStackBackup(spec, source) && !policy?.backup && (policy?.standby || archivedVolumes.includes(source))
      );
    });
    if (sealedVariables.length > 0 && volume !== undefined)
      throw swarmError('VARIABLE_SEALED', {
        reason: describeSealedVariables(sealedVariables),
        service: spec.name,
        volume,
        remedy: formatSealedVariableAdvice(stack, sealedVariables),
      });
  }
}

type BackupContext = DeployContext<'getCluster' | 'listBackupSets' | 'listStackBackups'>;

/** `found` needs the user's consent. */
interface EarlierBackups {
  found: string;
  warnings: Warning[];
}

/** On a stack's first deploy, describes the backup sets of an earlier stack of that name. */
export async function findEarlierBackups(
  context: BackupContext,
  { stack, wanted }: { stack: string; wanted: StackSpecs },
  existing: readonly Service[],
): Promise<EarlierBackups> {
  const { cluster, call, clock } = context;
  if (existing.some(({ spec }) => spec.labels[STACK_LABEL] === stack)) return { found: '', warnings: [] };
  const target = wanted.services[0]?.stack_backup?.target ?? '';
  const describeUnknown = (reason: string): Warning =>
    createWarning(
      'earlier_backups_unknown',
      `cannot tell whether ${target ? `the target ${target}` : 'the swarm'} has earlier backups of ${stack}: ${reason}`,
    );
  const controller = new AbortController();
  const timeoutMs = limits.set_first_deploy_wait_ms;
  const shortCall = { ...call, timeoutMs, signal: AbortSignal.any([call.signal, controller.signal]) };
  try {
    const record = (await cluster.listStackBackups({}, call)).stacks.find(({ id }) => id === stack);
    const lastSet = listPins(record, clock.now()).findLast(({ cause }) => cause === 'removal')?.set;
    if (target === '' && lastSet === undefined) return { found: '', warnings: [] };
    const responses = Promise.all([cluster.listBackupSets({ stack, target }, shortCall), cluster.getCluster({}, call)]);
    if (!(await resolvesWithin(clock, timeoutMs, Promise.allSettled([responses]))))
      return { found: '', warnings: [describeUnknown(`it has not answered within ${formatSpan(timeoutMs)}`)] };
    const [{ sets, warnings }, { id }] = await responses;
    const latest = sets.at(-1);
    if (target !== '' && latest && latest.cluster_id !== id) return { found: describeForeignSet(latest), warnings: [] };
    const left = sets.filter((set) => set.id === lastSet && !set.is_unreachable).flatMap(describeLeftSet);
    return { found: '', warnings: [...left, ...warnings.map(describeUnknown)] };
  } catch (error) {
    if (error instanceof SwarmError) return { found: '', warnings: [describeUnknown(error.message)] };
    throw error;
  } finally {
    controller.abort();
  }
}

/** After the loss of a cluster, a deploy is the obvious step, but the stack would start with empty data. */
const describeForeignSet = ({ stack, target, cluster_id, time }: BackupSet): string =>
  `the target ${target} has backups of ${stack} from another cluster (${cluster_id}), the last from ${truncateToSecond(time)}. ` +
  `A deploy starts without their data. To bring it back, use "swarm stack restore ${shellQuote(stack)}"`;

function describeLeftSet({ id, stack, time, pin }: BackupSet): Warning[] {
  if (!pin) return [];
  const text =
    `the removed stack ${stack} has left the backup set ${id} of ${truncateToSecond(time)}, which stays until ${formatPinExpiry(pin)}. ` +
    `To return to its data, use "swarm stack restore --set ${id} ${shellQuote(stack)}"`;
  return [createWarning('set_of_removed_stack', text)];
}
