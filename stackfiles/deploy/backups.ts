/**
 * The planning steps for a stack with a top-level `x-backup` that need to query the cluster. The backup method
 * `postgres` runs commands in the database's task and archives its WAL. The fallback method `stop` pauses the tasks.
 */
import { SwarmError, swarmError } from '../../lib/errors.js';
import { formatSpan } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { resolvesWithin } from '../../lib/within.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isCovered } from '../../model/stack/backup.js';
import { adviseOnSealed, describeSealed, findHidingVariables } from '../../model/variables/deciding-values.js';
import { isChosen, listArchivedVolumes, namedVolumes } from '../../model/volume/policy.js';
import { toSecond } from '../../model/volume/spans.js';
import { makeVolumePolicy } from '../../proto/blank.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Service } from '../../proto/types.js';
import type { StackSpecs } from '../stack-specs.js';
import type { Context } from './context.js';

/**
 * If the cluster forbids exec, drops the inferred method `postgres`, so that databases use `stop`. Methods that the
 * files ask for stay.
 */
export async function withFeasibleBackups(
  { cluster, call }: Context<'getCluster'>,
  wanted: StackSpecs,
): Promise<StackSpecs> {
  const { inferredBackups: inferred = [] } = wanted;
  if (inferred.length === 0 || !(await cluster.getCluster({}, call)).spec.exec_off) return wanted;
  const services = wanted.services.map((spec) => ({
    ...spec,
    volumes: (spec.volumes ?? [])
      .map((policy) => makeVolumePolicy(inferred.includes(policy.source ?? '') ? { ...policy, backup: null } : policy))
      .filter(isChosen),
  }));
  return { ...wanted, services };
}

/**
 * A sealed (secret) variable can keep the planner from recognizing a database, which then gets the method `stop`.
 * Throws VARIABLE_SEALED if that would end the database's WAL archiving, or rule out its standby.
 */
export function checkDatabasesRecognized(stack: string, wanted: StackSpecs, stored: readonly Service[]): void {
  const archived = stored.flatMap(({ spec }) => listArchivedVolumes(spec));
  for (const written of wanted.services.filter(({ stack_backup }) => stack_backup)) {
    const spec = makeServiceSpec(written);
    const sealed = findHidingVariables(spec.task_template.container_spec);
    const volume = namedVolumes(spec.task_template).find((source) => {
      const policy = spec.volumes.find((one) => one.source === source);
      return isCovered(spec, source) && !policy?.backup && (policy?.standby || archived.includes(source));
    });
    if (sealed.length > 0 && volume !== undefined)
      throw swarmError('VARIABLE_SEALED', {
        reason: describeSealed(sealed),
        service: spec.name,
        volume,
        remedy: adviseOnSealed(stack, sealed),
      });
  }
}

/**
 * Warns on a stack's first deploy if its target has backups from another cluster. After the loss of a cluster, a deploy
 * is the obvious step, but the stack would start with empty data.
 */
export async function otherClusterWarnings(
  { cluster, call, clock }: Context<'getCluster' | 'listBackupSets'>,
  { stack, wanted }: { stack: string; wanted: StackSpecs },
  stored: readonly Service[],
): Promise<string[]> {
  const target = wanted.services[0]?.stack_backup?.target;
  if (!target || stored.some(({ spec }) => spec.labels[STACK_LABEL] === stack)) return [];
  const unknown = (why: string): string =>
    `cannot tell whether the target ${target} has earlier backups of ${stack}: ${why}`;
  const abandon = new AbortController();
  const timeoutMs = limits.set_first_deploy_wait_ms;
  const brief = { ...call, timeoutMs, signal: AbortSignal.any([call.signal, abandon.signal]) };
  try {
    const asked = Promise.all([cluster.listBackupSets({ stack, target }, brief), cluster.getCluster({}, call)]);
    if (!(await resolvesWithin(clock, timeoutMs, Promise.allSettled([asked]))))
      return [unknown(`it has not answered within ${formatSpan(timeoutMs)}`)];
    const [{ sets, warnings }, { id }] = await asked;
    const last = sets.findLast(({ cluster_id }) => cluster_id !== id);
    if (!last) return warnings.map(unknown);
    return [
      `the target ${target} has backups of ${stack} from another cluster (${last.cluster_id}), the last from ${toSecond(last.time)}. ` +
        `A deploy starts without their data. To bring it back, use "swarm stack restore ${shellQuote(stack)}"`,
    ];
  } catch (error) {
    if (error instanceof SwarmError) return [unknown(error.message)];
    throw error;
  } finally {
    abandon.abort();
  }
}
