/**
 * Finds the highest limit of open files that the host's engine can give to a container. With a higher one, the container
 * would not start. No engine reports it, so it is read from the process of containerd, whose children start containers.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { trySystemCall } from '../../lib/system-errors.js';

const CAP_SYS_RESOURCE = 1n << 24n;
/** The kernel gives its first user namespace this number. Capabilities in others, as in LXC, raise no limit. */
const FIRST_USER_NAMESPACE = 'user:[4026531837]';

/** A process may end at any moment. */
const readOrEmpty = (read: () => string): string => trySystemCall(read, () => '');

export class OpenFilesCeiling {
  readonly #proc: string;
  /** Those of containerd. */
  #pids: string[] = [];

  constructor(proc = '/proc') {
    this.#proc = proc;
  }

  /** Returns undefined if this host shows no Docker Engine, as with Podman. */
  read(): number | undefined {
    const isCurrent = this.#pids.length > 0 && this.#pids.every((pid) => this.#isProgram(pid, 'containerd'));
    if (!isCurrent) this.#pids = this.#findRuntimes();
    const ceiling = Math.min(...this.#pids.map((pid) => this.#readCeiling(pid)));
    return Number.isFinite(ceiling) ? ceiling : undefined;
  }

  /** Call it when the engine may have restarted. */
  forget(): void {
    this.#pids = [];
  }

  #findRuntimes(): string[] {
    const names = trySystemCall(
      () => readdirSync(this.#proc),
      () => [],
    );
    const pids = names.filter((name) => /^\d+$/.test(name));
    const find = (program: string): string[] =>
      // A process in a container, such as another engine, has a second pid.
      pids.filter((pid) => this.#isProgram(pid, program) && !/^NSpid:\s+\d+\s+\d/m.test(this.#readFile(pid, 'status')));
    return find('dockerd').length > 0 ? find('containerd') : [];
  }

  #readCeiling(pid: string): number {
    const ofKernel = Number.parseInt(this.#readFile('sys/fs/nr_open'));
    const [, hard] = /^Max open files +\S+ +(\d+)/m.exec(this.#readFile(pid, 'limits')) ?? [];
    const [, capabilities = '0'] = /^CapEff:\s+([0-9a-f]+)$/m.exec(this.#readFile(pid, 'status')) ?? [];
    const mayRaise =
      (BigInt(`0x${capabilities}`) & CAP_SYS_RESOURCE) !== 0n &&
      readOrEmpty(() => readlinkSync(join(this.#proc, pid, 'ns/user'))) === FIRST_USER_NAMESPACE;
    return mayRaise ? ofKernel : Math.min(Number(hard), ofKernel);
  }

  #isProgram(pid: string, program: string): boolean {
    return this.#readFile(pid, 'comm') === `${program}\n`;
  }

  #readFile(...path: string[]): string {
    return readOrEmpty(() => readFileSync(join(this.#proc, ...path), 'utf8'));
  }
}
