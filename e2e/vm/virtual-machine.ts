/**
 * A server with a kernel of its own, in QEMU. It runs in a host of the lab and takes that host's address, so the other
 * hosts reach it by the host's name.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { GATEWAY } from '../lab/host.js';
import type { Customer } from '../lab/customer.js';
import type { Lab } from '../lab/lab.js';
import { hear, show } from '../lab/patience.js';
import { must, shellWord, until } from '../lab/run.js';
import type { LabSsh } from '../lab/ssh.js';
import { hostDir } from '../lab/state.js';
import type { DebianDisk } from './debian-disk.js';
import { formatQemuCommand, TAP_DEVICE } from './qemu.js';

export interface MachineOptions {
  disk: DebianDisk;
  ssh: LabSsh;
  /** Commands reach the machine by SSH from this user's laptop. */
  user: Customer;
}

const READ_BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';
const CONNECT_TAP = `address flush dev eth0
link add br0 type bridge
tuntap add ${TAP_DEVICE} mode tap
link set ${TAP_DEVICE} master br0 up
link set eth0 master br0
link set br0 up`;

export class VirtualMachine {
  readonly name: string;
  readonly #lab: Lab;
  readonly #options: MachineOptions;

  private constructor(lab: Lab, name: string, options: MachineOptions) {
    this.name = name;
    this.#lab = lab;
    this.#options = options;
  }

  /** Replaces a host of the lab with a machine that boots from its own copy of the disk. */
  static async create(lab: Lab, host: string, options: MachineOptions): Promise<VirtualMachine> {
    const machine = new VirtualMachine(lab, host, options);
    await lab.powerOff(host);
    await machine.#copyDisk();
    await machine.powerOn();
    return machine;
  }

  async powerOn(): Promise<void> {
    const lab = this.#lab;
    await lab.powerOn(this.name);
    await lab.must(this.name, ['ip', '-batch', '-'], { input: CONNECT_TAP });
    const disk = { ...this.#options.disk, image: '/run/lab/vm/disk.img' };
    await lab.startProgram(this.name, 'console', formatQemuCommand(disk, lab.address(this.name)));
    await this.#waitForBoot();
  }

  /** Cuts the power. What the machine's kernel has not written to the disk is lost. */
  async powerOff(): Promise<void> {
    await this.#disconnect();
    await this.#lab.powerOff(this.name);
  }

  /** Waits until `reboot` has made the machine shut down, and the machine has booted again. */
  async awaitReboot(reboot: () => Promise<unknown>): Promise<void> {
    const before = await this.run(READ_BOOT_ID);
    await this.#disconnect();
    await Promise.all([reboot(), this.#waitForBoot(before)]);
  }

  /** Runs a script as root, which must succeed. Returns its standard output. */
  run(script: string, input: string | Buffer = ''): Promise<string> {
    return this.#options.user.type(this.#ssh('-o ControlMaster=auto -o ControlPersist=yes', script), input);
  }

  /** Logins take seconds under emulation, so scripts share one connection. */
  #ssh(flags: string, script: string): string {
    const command = shellWord(`bash -ec ${shellWord(script)}`);
    return `ssh -o ControlPath=/run/ssh-${this.name} ${flags} root@${this.name} ${command}`;
  }

  async #disconnect(): Promise<void> {
    await this.#options.user.try(`ssh -o ControlPath=/run/ssh-${this.name} -O exit root@${this.name}`);
  }

  async #waitForBoot(previousBootId?: string): Promise<void> {
    const readConsole = (): string[] => readFileSync(this.#getPath('../console.log'), 'utf8').split('\n');
    const hide = show(() => readConsole().slice(-30).join('\n'));
    const probe = this.#ssh('-o ConnectTimeout=20 -o ServerAliveInterval=10', READ_BOOT_ID);
    const hasBooted = async (): Promise<boolean> => {
      hear(readConsole);
      const { code, stdout } = await this.#options.user.try(probe);
      return code === 0 && stdout !== previousBootId;
    };
    await until(`${this.name} boots`, hasBooted, { everyMs: 2_000 }).finally(hide);
    // The journal tells of units that have failed.
    await this.run('systemctl is-system-running --wait || :');
  }

  /** Gives the copy what a hosting company would: a name, an address, and keys for SSH. */
  async #copyDisk(): Promise<void> {
    const { disk, ssh } = this.#options;
    const address = this.#lab.address(this.name);
    const files = {
      '/etc/hostname': `${this.name}\n`,
      '/etc/hosts': readFileSync(this.#getPath('../hosts'), 'utf8'),
      '/etc/resolv.conf': readFileSync(this.#getPath('../resolv.conf'), 'utf8'),
      '/etc/machine-id': `${Buffer.from(address).toString('hex').padStart(32, '0')}\n`,
      '/etc/systemd/network/uplink.network': `[Match]\nDriver=virtio_net\n[Network]\nAddress=${address}/24\nGateway=${GATEWAY}\n`,
      '/etc/ssh/ssh_host_ed25519_key': ssh.key('host'),
      '/root/.ssh/authorized_keys': ssh.key('user.pub'),
    };
    mkdirSync(this.#getPath('.'));
    await must(['cp', '--sparse=always', disk.image, this.#getPath('disk.img')]);
    for (const [path, text] of Object.entries(files))
      writeFileSync(this.#getPath(basename(path)), text, { mode: path.endsWith('_key') ? 0o600 : 0o644 });
    const input = Object.keys(files).map((path) => `cd ${join(path, '..')}\nwrite ${basename(path)} ${basename(path)}`);
    await must(['debugfs', '-w', '-f', '-', 'disk.img'], { cwd: this.#getPath('.'), input: input.join('\n') });
  }

  #getPath(file: string): string {
    return join(hostDir(this.#lab.name, this.name), 'vm', file);
  }
}
