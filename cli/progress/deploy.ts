import type { Report } from '../../stackfiles/deploy/context.js';
import { progressLine } from '../../stackfiles/plan/format.js';
import type { Io } from '../app.js';
import { imageWarnings } from '../../stackfiles/deploy/image-warnings.js';

/** Prints the progress of a deploy: its changes on stdout, and the rest on stderr. */
export function printProgress(io: Io): Report {
  const warn = (warnings: readonly string[]): void => warnings.forEach((text) => io.err(`Warning: ${text}\n`));
  return (progress) => {
    switch (progress.type) {
      case 'images-unresolved':
        return warn(imageWarnings(progress.images, '"pull_policy: never"'));
      case 'checked':
        return warn(progress.warnings);
      case 'no-revision':
        return warn([`this deploy has no revision, and stops if the command does: ${progress.why}`]);
      case 'step': {
        const line = progressLine(progress.step);
        if (line !== undefined) io.out(`${line}\n`);
        return;
      }
      case 'waiting-for-port': {
        const names = progress.services.join(', ');
        return io.err(`Waiting until the update of ${names} has ended: a rollback would need its port\n`);
      }
      case 'waiting-for-network':
        return io.err(`Waiting: ${progress.why}\n`);
      case 'not-removed':
        return io.err(`${progress.kind} ${progress.name}${progress.isUnknown ? '' : ' stays'}: ${progress.why}\n`);
    }
  };
}
