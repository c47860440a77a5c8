/** Opens the stored files of a stack in the Deploy view, or says why there are none. */
import { useEffect } from 'preact/hooks';
import { useServerCall } from '../link/calls.js';
import { services } from '../link/cluster.js';
import { Button } from '../ui/button.js';
import { Notice } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import * as draft from './draft.js';

/** Never replaces a user's changes unasked. */
export function StoredFilesLoader({ stack }: { stack: string }) {
  const { data, failure } = useServerCall('deploy.stored', { stack });
  const stored = data?.stored;
  useEffect(() => {
    if (stored && !draft.hasChanges.value) draft.load(stored);
    if (!data || stored) return;
    if (!draft.hasChanges.value) draft.clear();
    if (draft.base.value === undefined) draft.name.value = stack;
  }, [data]);

  if (failure)
    return (
      <Notice tone="warn">
        <Sentence text={failure.message} />
      </Notice>
    );
  if (!data) return <span class="unseen" aria-busy="true" />;
  if (!stored) return services.list().some((service) => service.stack === stack) ? <NotStored stack={stack} /> : null;
  if (!draft.hasChanges.value || (draft.base.value !== undefined && draft.name.value === stack)) return null;
  return (
    <Notice tone="idle">
      <div class="row">
        <span>This is your draft, and not what stack {stack} runs.</span>
        <Button onClick={() => draft.load(stored)}>Replace it with the files of {stack}</Button>
      </div>
    </Notice>
  );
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
      text={`Run "swarm stack deploy" once in their folder, even without a change, or add them here. They are missing if they have more than 256 KiB, or if the last deploy or restore did not include them. "swarm stack export" gets those of other revisions`}
    />
  </Notice>
);
