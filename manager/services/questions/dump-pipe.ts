/** Asks about a new `dump` with a pipe. Its exit code is that of the last command, so a broken backup would count as good. */
import { createQuestion } from '../../../model/questions/question.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { QuestionRule } from './context.js';

const hidesFailure = ([, shellOption, script = '']: readonly string[]): boolean =>
  shellOption === '-c' && /[^|]\|[^|]/.test(script) && !script.includes('pipefail');

export const findDumpPipes: QuestionRule = ({ services }) =>
  services.flatMap(({ spec, before }) =>
    spec.volumes.flatMap(({ source, backup }) => {
      const earlier = before?.volumes.find((volume) => volume.source === source)?.backup?.dump;
      if (!backup || !hidesFailure(backup.dump) || isSameMessage(backup.dump, earlier)) return [];
      return createQuestion(
        'DUMP_PIPE',
        [spec.name],
        `${spec.name}: the "dump" of the volume ${source} has a pipe, so a backup counts as good even if its first command fails halfway. Leave the pipe out, since backups are compressed anyway, or begin with "set -o pipefail;"`,
      );
    }),
  );
