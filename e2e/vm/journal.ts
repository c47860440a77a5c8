/** Finds the warnings in a machine's journal that nothing explains. */
import type { VirtualMachine } from './virtual-machine.js';

interface JournalEntry {
  SYSLOG_IDENTIFIER?: string;
  /** A list of bytes if it has control characters. */
  MESSAGE: string | number[];
}

/** Matches the warnings of swarmd whose message begins with one of these. */
export const matchDaemonWarnings = (...messages: string[]): RegExp =>
  new RegExp(`^node: .*"msg":"(${messages.join('|')})`);

/** What may be logged at any time. A warning has the form "PROGRAM: MESSAGE". */
const TOLERATED: readonly { pattern: RegExp; reason: string }[] = [
  {
    pattern: /^node: .*"found":\[("(clock: not synchronized|engine: does not answer: no answer for)[^"]*",?)+\]/,
    reason: 'The lab has no time server, and an emulated engine may need seconds for an answer.',
  },
  {
    pattern: /^node: .*"msg":"(busy: its host answers, but its daemon is late|unreachable, but it keeps its tasks)"/,
    reason: 'An emulated host is late at times. That costs it no task.',
  },
  {
    pattern: /^node: .*no answer for \d+ s/,
    reason: 'An emulated engine or proxy misses a deadline at times. The chapters check that the work succeeds.',
  },
  {
    pattern: matchDaemonWarnings(
      'the manager is slow',
      'some nodes have not confirmed a change',
      'a task or node stops although',
      'no manager has confirmed that the tasks',
    ),
    reason: 'These say only that an answer has missed its deadline.',
  },
  {
    pattern:
      /^node: .*Cannot find device \\"sw-\w+\\".*"msg":"changing the networks failed: reading their present state"/,
    reason: 'A change can meet a bridge that has just been removed. The node then repairs its networks at once.',
  },
  {
    pattern: /^node: .*(the freeze ended after|too much to copy within)/,
    reason: 'An emulated freeze may outlast the limit of default backups.',
  },
  {
    pattern: /^kernel: (tsc|TSC|clocksource|hrtimer|mtrr|sched|sched_clock|workqueue|kauditd_printk_skb)\b/,
    reason: 'The kernel notices that its processor is emulated, and that its clocks are uneven.',
  },
  {
    pattern: /^kernel: (APIC (calibration|delta|timer)|\.\.MP-BIOS bug|perf: interrupt took too long|NOHZ tick-stop)/,
    reason: 'Emulated timers are late when the host of the emulator is busy.',
  },
  {
    pattern: /^sshd(-session)?: (error: (mm_reap|kex_exchange_identification|kex_protocol_error)|fatal: Timeout)/,
    reason: 'A reboot ends open logins, and the wait for a boot gives up slow ones.',
  },
];

/** The kernel's report of an OOM kill has dozens of lines. Only its last one, which names the victim, is kept. */
const OOM_REPORT = /^kernel: \S+ invoked oom-killer[^]*?^(?=kernel: (Memory cgroup o|O)ut of memory: Killed)/gm;

export class Journal {
  readonly #machine: VirtualMachine;
  /** What Debian logs without swarm-ts, with numbers removed. */
  #stockWarnings = new Set<string>();
  /** The warnings that were neither tolerated nor expected, up to the last call of `collect`. */
  readonly unexpected: string[] = [];

  private constructor(machine: VirtualMachine) {
    this.#machine = machine;
  }

  /** Call it before swarm-ts is installed. */
  static async open(machine: VirtualMachine): Promise<Journal> {
    const journal = new Journal(machine);
    journal.#stockWarnings = new Set((await journal.#readNewWarnings()).map(removeNumbers));
    return journal;
  }

  /** Judges the warnings since the last call, and returns them all. */
  async collect(...expected: RegExp[]): Promise<string[]> {
    const warnings = await this.#readNewWarnings();
    const patterns = [...expected, ...TOLERATED.map(({ pattern }) => pattern)];
    const isExplained = (warning: string): boolean =>
      this.#stockWarnings.has(removeNumbers(warning)) || patterns.some((pattern) => pattern.test(warning));
    this.unexpected.push(...warnings.filter((warning) => !isExplained(warning)));
    return warnings;
  }

  async #readNewWarnings(): Promise<string[]> {
    // The cursor is synced, so that it survives a power cut.
    const output = await this.#machine.run(
      'journalctl --sync; journalctl --quiet --all -p warning -o json --cursor-file cursor; sync cursor .',
    );
    const warnings = splitLines(output).map((line) => formatEntry(JSON.parse(line) as JournalEntry));
    return splitLines(warnings.join('\n').replace(OOM_REPORT, ''));
  }
}

const splitLines = (text: string): string[] => text.split('\n').filter((line) => line !== '');
const removeNumbers = (warning: string): string => warning.replace(/\d+/g, '');

function formatEntry({ SYSLOG_IDENTIFIER = '', MESSAGE }: JournalEntry): string {
  const text = typeof MESSAGE === 'string' ? MESSAGE : Buffer.from(MESSAGE).toString();
  return `${SYSLOG_IDENTIFIER}: ${text.replaceAll('\n', ' ')}`;
}
