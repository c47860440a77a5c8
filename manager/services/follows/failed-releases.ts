/** Keeps a commit from rolling out again what has already failed, such as a commit to another folder. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { hasRevisionFailed, isSameStack, listRevisionsSinceRemoval } from '../../../model/revision/stack-history.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { StackFollow, StackRevision } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Throws FOLLOW_RELEASE_FAILED if the last finished revision with the same content has failed. */
export function checkReleaseIsNew(view: StoreView, follow: StackFollow, requested: StackRevision): void {
  const last = listRevisionsSinceRemoval(view.stackRevisions.byStack(follow.id))
    .filter(({ cause, state }) => state === 'succeeded' || (state === 'failed' && cause === 'deployed'))
    .findLast((revision) => hasSameContent(revision, requested));
  if (last && last.number > follow.retry_after_revision && hasRevisionFailed(last))
    throw swarmError('FOLLOW_RELEASE_FAILED', { stack: follow.id, number: last.number });
}

/** The number of replicas and the mounted files are no part of a service's version, but may be what was wrong. */
const hasSameContent = (a: StackRevision, b: StackRevision): boolean =>
  isSameStack(a.services, b.services) &&
  a.services.every(({ name, mode }) => isSameMessage(mode, b.services.find((spec) => spec.name === name)?.mode)) &&
  listFolderDigests(a) === listFolderDigests(b);

const listFolderDigests = ({ folders }: StackRevision): string =>
  folders
    .map(({ volume, digest }) => `${volume}=${digest}`)
    .sort()
    .join();
