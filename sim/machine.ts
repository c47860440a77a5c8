/**
 * The replicated state of the simulation: one text for each key. Every answer contains the text that the command found
 * or created. So a history of answers reveals much about the order of the commands.
 */
import { must } from '../lib/assert.js';
import type { BufferList } from '../lib/pieces.js';

export interface Command {
  readonly kind: 'put' | 'append' | 'get';
  readonly key: string;
  /** Unique among all commands. */
  readonly value: string;
}

export function encode({ kind, key, value }: Command): Uint8Array {
  return Buffer.from(`${kind} ${key} ${value}`, 'latin1');
}

export function decode(data: Uint8Array): Command {
  const [kind, key, value] = Buffer.from(data.buffer, data.byteOffset, data.length).toString('latin1').split(' ');
  return { kind: kind as Command['kind'], key: must(key, 'a key'), value: must(value, 'a value') };
}

/** Applies a command to the text of its key. Returns the new text and the answer. */
export function obey(text: string, { kind, value }: Command): { text: string; answer: string } {
  switch (kind) {
    case 'put':
      return { text: value, answer: text };
    case 'append':
      return { text: `${text},${value}`, answer: `${text},${value}` };
    case 'get':
      return { text, answer: text };
  }
}

/** Like a StateMachine, but it restores at once, since the simulation has no promises. */
export class Machine {
  #texts = new Map<string, string>();

  apply(_index: number, data: Uint8Array): string {
    const command = decode(data);
    const { text, answer } = obey(this.#texts.get(command.key) ?? '', command);
    if (command.kind !== 'get') this.#texts.set(command.key, text);
    return answer;
  }
  snapshot(): BufferList {
    return [...this.#texts].map((pair) => Buffer.from(`${JSON.stringify(pair)}\n`, 'latin1'));
  }
  restore(_index: number, snapshot: BufferList): void {
    const lines = Buffer.concat(snapshot).toString('latin1').split('\n').slice(0, -1);
    this.#texts = new Map(lines.map((line) => JSON.parse(line) as [string, string]));
  }
}
