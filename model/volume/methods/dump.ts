/** The method that stores the output of a user's command. */
import type { BackupMethod } from './method.js';

export const dump: BackupMethod = {
  summary: 'stores the output of a command such as pg_dump',
  commands: { dump: 'prints the data', load: 'reads the dump in a restore' },
  lasting: ['load'],
  runsInTask: true,
  needsReady: true,

  warnings(spec, source, { dump: [, option, line = ''], ready }) {
    const warnings: string[] = [];
    if (ready.length === 0 && !spec.task_template.container_spec.healthcheck?.test.length)
      warnings.push(
        `${spec.name}: a restore of the volume ${source} must know when "load" can run. Unless the image has a health check, give the service one, or add "ready" to x-backup`,
      );
    if (option === '-c' && /[^|]\|[^|]/.test(line) && !line.includes('pipefail'))
      warnings.push(
        `${spec.name}: the "dump" of the volume ${source} has a pipe, which hides a failure of its first command. Leave it out: backups are compressed anyway`,
      );
    return warnings;
  },
};
