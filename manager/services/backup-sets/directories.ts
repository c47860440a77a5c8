/**
 * Checks the plan for restoring a stack from a backup set, before any service stops. Three rules protect volumes and
 * host folders: no second database server may start on a directory, and without the user's consent no service may
 * switch to a directory with older data, or go on with a part of its data.
 */
import { swarmError } from '../../../lib/errors.js';
import { runInSlices } from '../../../lib/slices.js';
import { describeLeftData, isDoubt, type LeftData } from '../../../model/directories/empty-data.js';
import { describeOlderData } from '../../../model/directories/older-data-text.js';
import { listWritableMounts, type TrackedMount } from '../../../model/directories/write-records.js';
import { isReproducibleVolume } from '../../../model/project/mounts.js';
import { checkAnswered, decodeConsent } from '../../../model/questions/consent.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { HostPathQueryOptions } from '../../data/host-paths/query-nodes.js';
import { withFreshHostPaths } from '../../data/host-paths/preview.js';
import { findLeftData, needsEmptyDataConsent } from '../../rules/directories/empty-data.js';
import type { ProposedServices } from '../../rules/directories/former-name.js';
import { isDataMount } from '../../rules/directories/mount-changes.js';
import { findSwitchToOlderData, needsConsent, resolveChanges } from '../../rules/directories/older-data.js';
import { findSharingProblems } from '../../rules/directories/problems.js';
import { findWrittenDirectory } from '../../rules/directories/written-directories.js';
import type { Store, StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import type { StackRestorePlan } from './restore-plan.js';

/** The texts of the questions are among the warnings. Throws VOLUME_HAS_SERVER, and open questions unless it is a dry run. */
export async function checkRestoreDirectories(
  options: HostPathQueryOptions & { store: Pick<Store, 'view'> },
  request: RestoreStackRequest,
  { stack, services, volumes }: Pick<StackRestorePlan, 'services' | 'volumes'> & { stack: string },
  signal: AbortSignal,
): Promise<{ warnings: string[]; questions: Question[] }> {
  const { dry_run, test, copy_name } = request;
  const specs = services.map(({ spec }) => spec);
  /** A view of the cluster store, with what the nodes report now about the host paths of these services. */
  const view = await withFreshHostPaths(options, options.store.view, specs, signal);
  const remove_services = listStackServices(view, stack).map(({ spec }) => spec.name);
  const sharingProblems = await runInSlices(
    findSharingProblems(view, { specs, remove_services }),
    options.clock,
    signal,
  );
  const conflict = sharingProblems.find(({ kind }) => kind === 'second_server');
  if (conflict) throw swarmError('VOLUME_HAS_SERVER', { conflict: conflict.text });

  const now = options.clock.now();
  const removed = remove_services.filter((name) => !specs.some((spec) => spec.name === name));
  const proposed = { specs, remove_services: removed };
  const restored = new Set(volumes.map(({ record }) => record.name));
  const after = resolveChanges(view, proposed);
  const switches = after.changes.flatMap((change) =>
    findSwitchToOlderData(after.view, change).map((olderData) => ({ service: change.spec.name, olderData })),
  );
  const leftData = test || copy_name ? [] : findSeparatedData(view, proposed, restored);
  // A user who restores a backup set accepts the older data in it, but not that in other directories.
  const questions = [
    ...switches
      .filter(({ olderData }) => needsConsent(olderData) && !restored.has(olderData.mount.volume))
      .map(({ service, olderData }) => createQuestion('OLDER_DATA', [service], describeOlderData(olderData, now))),
    ...leftData
      .filter((finding) => needsEmptyDataConsent(view, finding))
      .map((finding) => createQuestion('EMPTY_DATA', [finding.spec.name], describeLeftData(finding))),
  ];
  if (!dry_run) checkAnswered(questions, decodeConsent(request));
  const warnings = [
    ...sharingProblems.map(({ text }) => text),
    ...switches.map(({ olderData }) => describeOlderData(olderData, now)),
    ...leftData.map(describeLeftData),
  ];
  return { warnings, questions };
}

/**
 * Finds the data that a service leaves behind while it keeps other data that the restore does not replace, and that may
 * refer to it. A service whose data all returns to the time of the set lacks nothing.
 */
function findSeparatedData(view: StoreView, proposed: ProposedServices, restored: ReadonlySet<string>): LeftData[] {
  const isRestored = (spec: ServiceSpec, { volume }: TrackedMount): boolean =>
    restored.has(volume) || isReproducibleVolume(buildFirstSlotTask(spec), spec, volume);
  const keepsPresentData = (spec: ServiceSpec): boolean =>
    listWritableMounts(buildFirstSlotTask(spec)).some((mount) => {
      const kept = isRestored(spec, mount)
        ? undefined
        : findWrittenDirectory({ view, proposed, actor: 'user' }, spec.name, mount);
      return kept !== undefined && (kept.isDatabase || kept.hasChanged || isDataMount(spec, mount));
    });
  return findLeftData(view, proposed, 'user')
    .filter((finding) => finding.kind === 'unmounted' || !isRestored(finding.spec, finding.mount))
    .filter(({ kind, spec }) => !isDoubt(kind) && keepsPresentData(spec));
}
