/** A lab host whose engine and swarmd share a small disk, and what fills it. */
import type { Lab } from '../lab/lab.js';
import { until } from '../lab/run.js';

export const MIB = 1024 * 1024;
const DISK = '/run/disk';

/** The command of a task that prints 320 MB at once, and then sleeps. */
export const FLOOD = ['sh', '-c', 'yes $(seq -s x 1000) | head -c 320000000; exec sleep 1d'];

export const untilPrinted = (lab: Lab, host: string, container: string): Promise<void> =>
  until('all is printed', async () => !(await lab.must(host, ['docker', 'top', container])).includes('yes'), {
    everyMs: 500,
  });

export class SmallDisk {
  readonly #shell: (script: string) => Promise<string>;

  /** Call it before the host's swarmd starts. Its engine keeps the image `busybox`. */
  static async on(lab: Lab, host: string, mebibytes: number): Promise<SmallDisk> {
    const disk = new SmallDisk((script) => lab.must(host, ['sh', '-ec', script]));
    await disk.#shell('docker save busybox >/run/busybox.tar');
    await lab.kill(host, 'engine', 'SIGTERM');
    await disk.#shell(`
      mkdir ${DISK}; mount -t tmpfs -o size=${mebibytes}m tmpfs ${DISK}
      for name in docker swarm; do mkdir -p ${DISK}/$name /var/lib/$name; mount --bind ${DISK}/$name /var/lib/$name; done`);
    await lab.startEngine(host);
    await disk.#shell('docker load </run/busybox.tar');
    return disk;
  }

  private constructor(shell: (script: string) => Promise<string>) {
    this.#shell = shell;
  }

  async free(): Promise<number> {
    return Number(await this.#shell(`df -B1 --output=avail ${DISK} | tail -1`));
  }
  untilFull(): Promise<void> {
    return until('the disk is full', async () => (await this.free()) === 0);
  }
  /** Takes all space that is free. */
  async fill(): Promise<void> {
    await this.#shell(`cat /dev/zero >>${DISK}/filler 2>/dev/null || true`);
  }
  async unfill(): Promise<void> {
    await this.#shell(`rm ${DISK}/filler`);
  }
  /** Adds an image of about this size, with a layer of its own. */
  async addImage(name: string, mebibytes: number): Promise<void> {
    const file = `head -c ${mebibytes}M /dev/urandom >/run/random`;
    await this.#shell(`${file}; tar -C /run -c random | docker import - ${name}; rm /run/random`);
  }
}

/** Returns a command that the text advises, without "swarm". */
export const advisedIn = (text: string, index = 0): string[] =>
  [...text.matchAll(/"swarm\s+([^"]+)"/g)][index]?.[1]?.split(/\s+/) ?? [];
