/** `npm run sim:datasets`: see README.md. The exit code is 1 if a state breaks a rule. */
import { parseArgs } from 'node:util';
import { formatCounterexample, SCOPE_NAMES, search } from './search.js';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    changes: { type: 'string', default: '2' },
    faults: { type: 'string', default: '0' },
  },
});

function readNumber(name: keyof typeof values): number {
  if (!/^\d$/.test(values[name])) throw new Error(`--${name} takes a number from 0 to 9`);
  return Number(values[name]);
}

const bounds = { changes: readNumber('changes'), faults: readNumber('faults') };

for (const scope of positionals.length > 0 ? positionals : SCOPE_NAMES) {
  const before = process.cpuUsage();
  const { states, stores, depth, counterexamples } = search(scope, bounds);
  const { user, system } = process.cpuUsage(before);
  const seconds = (user + system) / 1e6;
  const speed = `${seconds.toFixed(1)} s of processor time, ${Math.round(states / seconds)} states a second`;
  const summary = `${scope}: ${states} states, ${stores} of the store, depth ${depth}, ${speed}`;
  process.stdout.write(`${[summary, ...counterexamples.map(formatCounterexample)].join('\n')}\n`);
  if (counterexamples.length > 0) process.exitCode = 1;
}
