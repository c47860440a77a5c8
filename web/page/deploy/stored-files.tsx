/** Keeps the Deploy view's draft in step with the stored files of its stack, and says how the two differ. */
import { useEffect } from 'preact/hooks';
import type { EditableStack, UndoneEdit } from '../../protocol/deploy.js';
import { useServerCall } from '../link/calls.js';
import { services } from '../link/cluster.js';
import { openCall } from '../link/connection.js';
import { Button } from '../ui/button.js';
import { Notice } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { isBehind, withRevisionFiles, withStoredFiles } from './draft-state.js';
import * as draft from './draft.js';

/** Fetches the files again after each revision, and after each deploy of the draft. */
export function StoredFilesLoader({ stack }: { stack: string }) {
  const { data, failure } = useServerCall('stack.revisions', { stack });
  if (!data && !failure) return <span class="unseen" aria-busy="true" />;
  const [last] = data?.revisions ?? [];
  return <StoredFiles key={`${last?.number} ${last?.isUnderWay} ${draft.deployCount.value}`} stack={stack} />;
}

function StoredFiles({ stack }: { stack: string }) {
  const { data, failure } = useServerCall('deploy.stored', { stack });
  const isSaved = draft.status.value === 'saved';
  useEffect(() => {
    if (data) draft.update((old) => withStoredFiles(old, stack, data.stored), stack);
  }, [data, isSaved]);

  if (failure)
    return (
      <Notice tone="warn">
        <Sentence text={failure.message} />
      </Notice>
    );
  if (!data) return <span class="unseen" aria-busy="true" />;
  const { stored, undone } = data;
  return (
    <>
      {isSaved && undone && <UndoneNotice stack={stack} {...undone} />}
      {stored && !isSaved && <BehindNotice stack={stack} stored={stored} />}
      {!stored && services.list().some((service) => service.stack === stack) && <NotStored stack={stack} />}
    </>
  );
}

function BehindNotice({ stack, stored }: { stack: string; stored: EditableStack }) {
  if (!isBehind(draft.current.value, stored)) return null;
  return (
    <Notice tone="warn">
      <div class="row">
        <span>Stack {stack} has newer files than those that your draft began with.</span>
        <Button onClick={draft.startOver}>Open the newer files</Button>
      </div>
    </Notice>
  );
}

/** The managers still have the files, so the edit is safe from a reload too. */
function UndoneNotice({ stack, revision, author }: UndoneEdit & { stack: string }) {
  const openRevision = (): void =>
    void openCall(
      'deploy.stored',
      { stack, revision },
      {
        onItem({ stored }) {
          if (!stored) draft.importError.value = `the files of revision ${revision} are no longer stored`;
          else if (draft.openStack.peek() === stack) draft.replace((old) => withRevisionFiles(old, stored));
        },
        onEnd: (failure) => failure && (draft.importError.value = failure.message),
      },
    );
  return (
    <Notice tone="idle">
      <div class="row">
        <span>
          The edit of revision {revision}
          {author && ` by ${author}`} was rolled back. These files do not have it.
        </span>
        <Button onClick={openRevision}>Open that edit</Button>
      </div>
    </Notice>
  );
}

export function FailedDeployNotice() {
  const { submission } = draft.current.value;
  if (!submission?.hasFailed) return null;
  return <Notice tone="idle">Revision {submission.revision} has not succeeded. The editor keeps your edits.</Notice>;
}

/** Says before an edit what its deploy will do to a stack that follows a git branch. */
export function FollowNotice({ stack }: { stack: string }) {
  const [follow] = useServerCall('follows', { stack }).data ?? [];
  if (!follow || follow.state === 'paused') return null;
  return (
    <Notice tone="warn">
      Stack {stack} follows branch <bdi>{follow.settings.branch}</bdi>.{' '}
      <strong>A deploy from here pauses the following</strong>, until you resume it. To keep following, commit the patch
      instead.
    </Notice>
  );
}

const NotStored = ({ stack }: { stack: string }) => (
  <Notice tone="idle">
    <strong>The files of stack {stack} are not stored.</strong>{' '}
    <Sentence
      text={`Drop their folder here, or run "swarm stack deploy" once in it, even without a change. They are missing if they have more than 256 KiB, or if the last deploy or restore did not include them. "swarm stack export" gets those of other revisions`}
    />
  </Notice>
);
