/**
 * A lab host like a normal machine: it boots with systemd, and has no checkout. Installed
 * software survives a reboot.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { must as present } from '../../lib/assert.js';
import { isRunningInside } from './host.js';
import { LOCAL_IMAGE } from './image.js';
import { CHECKOUT, isPacked } from './programs.js';
import type { Lab } from './lab.js';
import { CommandFailure, must, until, type Result, type RunOptions } from './run.js';
import { hostDir, labDir } from './state.js';

const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const ENV = [PATH, 'HOME=/root', 'SWARM_NODEJS_MIRROR=off'];

export interface System {
  /** The folder with its files, which stay as they are. */
  root: string;
  /** The one service that is enabled at first. */
  service: string;
}

export class Machine {
  readonly #lab: Lab;
  readonly #host: string;
  readonly #system: System;

  private constructor(lab: Lab, host: string, system: System) {
    this.#lab = lab;
    this.#host = host;
    this.#system = system;
  }

  /** Boots a machine in a host of the lab, and replaces the engine of that host. */
  static async boot(lab: Lab, host: string, system: System = { root: '/', service: 'docker' }): Promise<Machine> {
    const machine = new Machine(lab, host, system);
    await machine.#switchOffAndOn();
    return machine;
  }

  /** Runs a command in the machine. Ignores the exit code. */
  exec(argv: readonly string[], options?: RunOptions): Promise<Result> {
    const enter = ['nsenter', '--target', this.#firstProcess, '--mount', '--pid', '--ipc', '--'];
    return this.#lab.exec(this.#host, [...enter, 'env', '-i', '-C', '/root', ...ENV, ...argv], options);
  }

  /** Runs a command in the machine, which must succeed. Returns its standard output. */
  async must(argv: readonly string[], options?: RunOptions): Promise<string> {
    const result = await this.exec(argv, options);
    if (result.code !== 0) throw new CommandFailure(argv, result);
    return result.stdout;
  }

  /** Installs the package that users install, created from the current build, and the lab's image. */
  async install(): Promise<void> {
    const folder = labDir(this.#lab.name);
    // Bundles only if necessary, because other tests may be using the bundle.
    if (!isPacked()) await must([process.execPath, join(CHECKOUT, 'dist/scripts/bundle.js')], { cwd: CHECKOUT });
    // The package's scripts would rebuild the checkout, which other tests are using.
    const pack = ['npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', folder];
    const name = (await must(pack, { cwd: CHECKOUT })).trim();
    await this.must(['sh', '-c', 'cat >swarm-ts.tgz'], { input: readFileSync(join(folder, name)) });
    await this.must(['npm', 'install', '--global', '--offline', '--no-audit', './swarm-ts.tgz']);
    await this.loadLocalImage();
  }

  async loadLocalImage(): Promise<void> {
    const image = readFileSync(join(labDir(this.#lab.name), 'busybox.tar'));
    await this.must(['docker', 'import', '--change', 'CMD ["sh"]', '-', LOCAL_IMAGE], { input: image });
  }

  /** Reboots like the command does: systemd stops its services, then the machine is switched off and on. */
  async reboot(): Promise<void> {
    await this.exec(['systemctl', 'reboot']);
    await this.comesBack();
  }

  /** Waits until a program in the machine has rebooted it, and boots it. Without this call, it stays off. */
  async comesBack(): Promise<void> {
    const init = present(this.#lab.hosts.find(({ name }) => name === this.#host)?.init, 'a host that is on');
    const first = this.#firstProcess;
    await until(`${this.#host} is off`, () => !isRunningInside(init, first), { everyMs: 100 });
    await this.#switchOffAndOn();
  }

  /** Also removes the devices and firewall rules, which belong to the host's network. */
  async #switchOffAndOn(): Promise<void> {
    const { root, service } = this.#system;
    await this.#lab.powerOff(this.#host);
    await this.#lab.powerOn(this.#host);
    const script = join(CHECKOUT, 'e2e/lab/machine-start.sh');
    rmSync(this.#pidFile, { force: true });
    await this.#lab.startProgram(this.#host, 'machine', ['bash', script, root, service, '/run/lab/disk', CHECKOUT]);
    await until('the machine boots', () => existsSync(this.#pidFile));
    await until(`systemd has started ${service}`, async () => {
      const { stdout } = await this.exec(['systemctl', 'is-active', service]);
      return stdout.trim() === 'active';
    });
  }

  get #pidFile(): string {
    return join(hostDir(this.#lab.name, this.#host), 'first.pid');
  }
  /** Pid of the machine's first process, in the host's pid namespace. */
  get #firstProcess(): string {
    return readFileSync(this.#pidFile, 'utf8').trim();
  }
}
