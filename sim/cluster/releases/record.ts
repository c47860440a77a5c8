/**
 * Prints the damage of each bad release, as in `testdata/`. To measure an earlier commit, copy this folder into it, and
 * give its `Machine` the field `checks`, as in host/machine.ts and host/daemon.ts.
 */
import { damageOf, KINDS, SETUPS } from './kinds.js';

console.log('service\trelease\tcommand\trevision\tupdate\treplaced\tleft\tfailed');
for (const [service, setup] of Object.entries(SETUPS)) {
  for (const [kind, defect] of Object.entries(KINDS)) {
    const { command, revision, update, replaced, left, failed } = await damageOf(setup, defect);
    console.log([service, kind, command, revision, update, replaced, left, failed].join('\t'));
  }
}
