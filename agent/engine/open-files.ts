/**
 * Finds the highest open-files limit that the host's engine can give to a container. With a higher limit, the container
 * would not start. No engine reports this ceiling, so it is read from containerd's process, whose children start the
 * containers.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { trySystemCall } from '../../lib/system-errors.js';

const CAP_SYS_RESOURCE = 1n << 24n;
/**
 * The kernel gives its initial user namespace this number. Capabilities in other user namespaces, as in LXC, cannot
 * raise limits.
 */
const INITIAL_USER_NAMESPACE = 'user:[4026531837]';

/** Returns "" if the read fails, since a process may exit at any moment. */
const readOrEmpty = (read: () => string): string => trySystemCall(read, () => '');

export class OpenFilesCeiling {
  readonly #procFolder: string;
  /** The process ids of containerd. */
  #pids: string[] = [];

  constructor(procFolder = '/proc') {
    this.#procFolder = procFolder;
  }

  /** Returns undefined if no Docker Engine process is visible on this host, as with Podman. */
  read(): number | undefined {
    const isCurrent = this.#pids.length > 0 && this.#pids.every((pid) => this.#isProgram(pid, 'containerd'));
    if (!isCurrent) this.#pids = this.#findContainerdPids();
    const ceiling = Math.min(...this.#pids.map((pid) => this.#readCeiling(pid)));
    return Number.isFinite(ceiling) ? ceiling : undefined;
  }

  /** Drops the cached process ids. Call this when the engine may have restarted. */
  forget(): void {
    this.#pids = [];
  }

  #findContainerdPids(): string[] {
    const names = trySystemCall(
      () => readdirSync(this.#procFolder),
      () => [],
    );
    const pids = names.filter((name) => /^\d+$/.test(name));
    const findPids = (program: string): string[] =>
      // Skip processes in containers, such as another engine. They have a second pid in NSpid.
      pids.filter((pid) => this.#isProgram(pid, program) && !/^NSpid:\s+\d+\s+\d/m.test(this.#readFile(pid, 'status')));
    return findPids('dockerd').length > 0 ? findPids('containerd') : [];
  }

  /**
   * A process with CAP_SYS_RESOURCE may raise the limit to the kernel's maximum. Any other process is bound by its hard
   * limit.
   */
  #readCeiling(pid: string): number {
    const kernelMax = Number.parseInt(this.#readFile('sys/fs/nr_open'));
    const [, hard] = /^Max open files +\S+ +(\d+)/m.exec(this.#readFile(pid, 'limits')) ?? [];
    const [, capabilities = '0'] = /^CapEff:\s+([0-9a-f]+)$/m.exec(this.#readFile(pid, 'status')) ?? [];
    const mayRaise =
      (BigInt(`0x${capabilities}`) & CAP_SYS_RESOURCE) !== 0n &&
      readOrEmpty(() => readlinkSync(join(this.#procFolder, pid, 'ns/user'))) === INITIAL_USER_NAMESPACE;
    return mayRaise ? kernelMax : Math.min(Number(hard), kernelMax);
  }

  #isProgram(pid: string, program: string): boolean {
    return this.#readFile(pid, 'comm') === `${program}\n`;
  }

  #readFile(...path: string[]): string {
    return readOrEmpty(() => readFileSync(join(this.#procFolder, ...path), 'utf8'));
  }
}
