/**
 * Checks the plan for restoring a stack from a backup set, before any service stops. No second database server may
 * start on a volume or host folder. Without the user's consent, no service may switch to a directory with older data or
 * go on with a part of its data, and no folder is replaced to which a service outside the stack writes.
 */
import { swarmError } from '../../../lib/errors.js';
import { runInSlices } from '../../../lib/slices.js';
import type { LeftData } from '../../../model/dataset/left-data.js';
import { getConsentCode } from '../../../model/dataset/rebind.js';
import { getServiceMounts } from '../../../model/dataset/service-mounts.js';
import { describeLeftData } from '../../../model/dataset/text.js';
import { hasChanged, listDirectoryUses } from '../../../model/dataset/use.js';
import { resolveDevice } from '../../../model/directories/directory.js';
import type { TrackedMount } from '../../../model/directories/write-records.js';
import { decodeConsent } from '../../../model/questions/consent.js';
import { checkAnswered, type Question } from '../../../model/questions/question.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { HostPathQueryOptions } from '../../data/host-paths/query-nodes.js';
import { withFreshHostPaths } from '../../data/host-paths/preview.js';
import { rebindServices } from '../../rules/datasets/changes.js';
import { askAboutLeftData } from '../../rules/datasets/questions.js';
import { findSharingProblems } from '../../rules/datasets/sharing-problems.js';
import type { Store, StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { askAboutOtherWriters, findFolderEntry } from './restore-folders.js';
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

  const moment = { view, now: options.clock.now() };
  const removed = remove_services.filter((name) => !specs.some((spec) => spec.name === name));
  const entries = volumes.map(({ source }) => source);
  const isInSet = (mount: TrackedMount): boolean => {
    const { volume, path } = resolveDevice(mount);
    return entries.some(({ name }) => name === mount.volume) || (volume === '' && !!findFolderEntry(entries, path));
  };
  const findings = rebindServices(moment, { specs, remove_services: removed }).findings.filter(
    (finding) => 'older' in finding || (!test && !copy_name && separatesData(view, finding, isInSet)),
  );
  // A user who restores a backup set accepts the older data in it, but not that in other directories.
  const questions = findings.flatMap((finding) => {
    const code = 'older' in finding && isInSet(finding.mount) ? undefined : getConsentCode(view, finding);
    return code ? askAboutLeftData(view, code, finding, describeLeftData(moment, finding)) : [];
  });
  const otherWriters = volumes.flatMap((placement) => askAboutOtherWriters(view, stack, placement));
  questions.push(...otherWriters);
  if (!dry_run) checkAnswered(questions, decodeConsent(request));
  const warnings = [
    ...[...sharingProblems, ...otherWriters].map(({ text }) => text),
    ...findings.map((each) => describeLeftData(moment, each)),
  ];
  return { warnings, questions };
}

/**
 * Whether the service leaves data behind while it keeps other data that the restore does not replace, and that may
 * refer to it. A service whose data all returns to the time of the set lacks nothing.
 */
function separatesData(view: StoreView, finding: LeftData, isInSet: (mount: TrackedMount) => boolean): boolean {
  const mounts = getServiceMounts(finding.spec);
  const isRestored = (mount: TrackedMount): boolean => isInSet(mount) || mounts.isReproducible(mount);
  const hasPresentData = (mount: TrackedMount): boolean =>
    listDirectoryUses(view, mount).some((use) => !use.is_cache && (hasChanged(use) || mounts.holdsData(use)));
  if (!getConsentCode(view, finding) || (finding.kind !== 'unmounted' && isRestored(finding.mount))) return false;
  return mounts.writable.some((mount) => !isRestored(mount) && hasPresentData(mount));
}
