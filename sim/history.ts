import { rule } from './context.js';
import { findContradiction, type Model, type Operation } from './linearizable.js';
import { obey, type Command } from './machine.js';

/** The model of one key of the state machine. */
const model: Model<string, Command, string> = {
  initial: '',
  apply: (state, command) => {
    const { text, answer } = obey(state, command);
    return { state: text, output: answer };
  },
};

interface Call {
  readonly command: Command;
  readonly called: number;
  answered: number;
  output: string | undefined;
}

/** All operations of the clients, with their times and answers. */
export class History {
  readonly #calls: Call[] = [];
  #clock = 0;

  /** Records a call. The returned function records its answer. */
  call(command: Command): (output: string) => void {
    const call: Call = { command, called: this.#clock++, answered: Infinity, output: undefined };
    this.#calls.push(call);
    return (output) => {
      call.answered = this.#clock++;
      call.output = output;
    };
  }

  /** Checks each key separately, since keys are independent (Herlihy and Wing's locality). */
  check(): void {
    const keys = new Map<string, Call[]>();
    for (const call of this.#calls) keys.getOrInsert(call.command.key, []).push(call);
    for (const [key, calls] of keys) {
      const stuck = findContradiction(model, relevant(calls).map(toOperation));
      const render = ({ input, output }: Operation<Command, string>): string =>
        `${input.kind} ${input.value} -> ${output === undefined ? 'no answer' : `"${output}"`}`;
      rule(!stuck, 'linearizability', () => `key ${key}: no order explains ${stuck?.map(render).join('; ')}`);
    }
  }
}

function toOperation({ command, called, answered, output }: Call): Operation<Command, string> {
  return { called, answered, input: command, output };
}

/**
 * Removes unanswered operations whose value appears in no answer. They are not needed for an explanation: every answer
 * shows the whole text of its key, so their effect was replaced before any client saw it.
 */
function relevant(calls: readonly Call[]): Call[] {
  const shown = new Set<string>();
  for (const { output } of calls) for (const value of output?.split(',') ?? []) shown.add(value);
  return calls.filter(({ answered, command }) => answered !== Infinity || shown.has(command.value));
}
