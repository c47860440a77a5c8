/**
 * Prints the damage of each bad release, as in `testdata/`. To measure an earlier commit, copy this folder into it, and
 * give its `Machine` the field `checks`, as in host/machine.ts and host/daemon.ts. compare.ts compares two such tables.
 */
import { damageOf, KINDS, SETUPS } from './kinds.js';

const print = (...cells: (string | number)[]): void => void process.stdout.write(`${cells.join('\t')}\n`);

print('service', 'release', 'command', 'revision', 'update', 'replaced', 'left', 'failed');
for (const [service, setup] of Object.entries(SETUPS)) {
  for (const [kind, defect] of Object.entries(KINDS)) {
    const { command, revision, update, replaced, left, failed } = await damageOf(setup, defect);
    print(service, kind, command, revision, update, replaced, left, failed);
  }
}
