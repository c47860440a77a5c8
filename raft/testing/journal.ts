import type { BufferList } from '../../lib/pieces.js';
import type { StateMachine } from '../state-machine.js';

/** Records the commands. The result of a command is their new number. The command `bad` cannot be applied. */
export class Journal implements StateMachine<number> {
  lines: string[] = [];

  apply(_index: number, data: Uint8Array): number {
    const line = Buffer.from(data).toString();
    if (line === 'bad') throw new Error('cannot apply');
    return this.lines.push(line);
  }
  snapshot(): Iterable<Uint8Array> {
    return [Buffer.from(JSON.stringify(this.lines))];
  }
  restore(_index: number, snapshot: BufferList): Promise<void> {
    this.lines = JSON.parse(Buffer.concat(snapshot).toString()) as string[];
    return Promise.resolve();
  }
}
