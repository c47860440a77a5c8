/** Asks before a Redis with data is restarted with an append-only file. It would ignore its snapshot, and start empty. */
import { createQuestion } from '../../../model/questions/question.js';
import { hasAppendOnlyFile } from '../../../model/volume/redis.js';
import { findMemoryStore } from '../../../model/volume/write-gaps.js';
import type { QuestionRule } from './context.js';

export const findIgnoredSnapshots: QuestionRule = ({ services }) =>
  services.flatMap(({ spec, before }) => {
    const [container, earlier] = [spec.task_template.container_spec, before?.task_template.container_spec];
    if (!earlier || !hasAppendOnlyFile(container)) return [];
    const program = earlier.mounts
      .filter(
        ({ source, target }) =>
          source !== '' && container.mounts.some((mount) => mount.source === source && mount.target === target),
      )
      .map(({ target }) => findMemoryStore(earlier, target))
      .find((store) => store?.isRedis && store.savesAtStop);
    if (!program) return [];
    return createQuestion(
      'APPEND_ONLY',
      [spec.name],
      `${spec.name}: with "--appendonly yes", ${program.name} ignores its snapshot and starts empty, unless it has written the append-only file already. First run "CONFIG SET appendonly yes" in it, and wait until "INFO persistence" shows aof_rewrite_in_progress:0`,
    );
  });
