import type { Report } from '../../stackfiles/deploy/context.js';
import { linesOf } from '../../stackfiles/deploy/progress-lines.js';
import type { Io } from '../app.js';

/** Prints the progress of a deploy: its changes on stdout, and the rest on stderr. */
export function printProgress(io: Io): Report {
  return (progress) => {
    for (const { kind, text } of linesOf(progress)) {
      if (kind === 'step') io.out(`${text}\n`);
      else io.err(`${kind === 'warning' ? 'Warning: ' : ''}${text}\n`);
    }
  };
}
