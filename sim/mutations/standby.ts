/** Mistakes for the model of a standby to find, by the invariants of manager/data/standby/README.md. */

export interface StandbyMutation {
  readonly invariant: number;
  /** A sentence without its subject. */
  readonly title: string;
  /** One in `sim/` breaks the contract of a call, and so shows that real nodes must keep it. */
  readonly file: string;
  /** It must occur exactly once in the compiled file. */
  readonly find: string;
  readonly replace: string;
  /** The search begins here. */
  readonly seed: number;
}

const STEP = 'manager/data/standby/step.js';
const HOST = 'sim/standby/host.js';
const MANAGERS = 'sim/standby/managers.js';

export const standbyMutations: readonly StandbyMutation[] = [
  {
    invariant: 1,
    title: 'promotes a standby that is leaving',
    file: STEP,
    find: 'return requireReport(input, () =>',
    replace:
      "return input.primary === 'lost' && pair.standby ? decideWhileInSync(pair, phase.rule, input) : requireReport(input, () =>",
    seed: 5,
  },
  {
    invariant: 1,
    title: 'promotes another clone than the recorded one',
    file: HOST,
    find: 'clone?.name !== origin',
    replace: '!clone',
    seed: 1927,
  },
  {
    invariant: 2,
    title: 'records a standby before it has reached the barrier',
    file: STEP,
    find: 'report.replica.flushed >= barrier',
    replace: 'true',
    seed: 16,
  },
  {
    invariant: 2,
    title: 'takes the barrier before the rule is in force',
    file: HOST,
    find: 'server.reload();',
    replace: '',
    seed: 27,
  },
  {
    invariant: 2,
    title: 'gives each clone of a standby the same name',
    file: HOST,
    find: '`clone-${this.#around.unique()}`',
    replace: 'standby.id',
    seed: 7,
  },
  {
    invariant: 3,
    title: 'releases the primary before raft has recorded that',
    file: STEP,
    find: 'if (isBroken)',
    replace:
      "if (isBroken && primary.rule) return { call: { kind: 'release', node: pair.primary, rule } }; if (isBroken)",
    seed: 53,
  },
  {
    invariant: 3,
    title: 'uses a token twice',
    file: STEP,
    find: 'token: unusedId',
    replace: 'token: replica.clone',
    seed: 1352,
  },
  {
    invariant: 4,
    title: 'lets both a leave and a promotion win',
    file: MANAGERS,
    find: ' && this.pair === seen',
    replace: '',
    seed: 37,
  },
  {
    invariant: 4,
    title: 'keeps a promoted clone attached',
    file: HOST,
    find: 'wal: [...clone.wal] });',
    replace: "wal: [...clone.wal] }); return 'done';",
    seed: 5,
  },
  {
    invariant: 4,
    title: 'gives up a promotion when the primary returns',
    file: STEP,
    find: "return { call: { kind: 'promote'",
    replace:
      "return typeof input.primary === 'object' ? beginRuleRemoval(pair, phase.rule) : { call: { kind: 'promote'",
    seed: 1960,
  },
  {
    invariant: 5,
    title: 'trusts a restored record',
    file: MANAGERS,
    find: "{ ...pair, epoch, phase: { is: 'in_doubt' } }",
    replace: '{ ...pair }',
    seed: 6,
  },
  {
    invariant: 5,
    title: 'ends the doubt without all nodes',
    file: MANAGERS,
    find: 'hosts.every((host) => host.answersManagers)',
    replace: 'true',
    seed: 133,
  },
];
