/** Checks that no server starts without the writes that its service has confirmed. It sees only engines and disks. */
import { rule } from '../../context.js';
import type { Content, Writes } from '../host/disk.js';
import type { Surroundings } from '../surroundings.js';
import { describeServer, type RunningServer } from './servers.js';

interface Account {
  /** The confirmed writes that the user has not given up. */
  owed: Writes;
  /** Where its last server has started. */
  directory: Content | undefined;
  /** The sources of mounts whose older data the user has accepted, until a server switches to them. */
  readonly accepted: Set<string>;
  /** The volumes of which a command has said that they start empty. */
  readonly announcedEmpty: Set<string>;
}

const ALL_WRITES: Writes = -1n;
const countWrites = (writes: Writes): number => writes.toString(2).replaceAll('0', '').length;

export class Ledger {
  readonly counts = { confirmed: 0, 'starts on older data': 0, 'starts on empty volumes': 0, 'starts on backups': 0 };
  readonly #around: Surroundings;
  readonly #accounts = new Map<string, Account>();
  /** For each directory that has got a backup, all writes until a server has started on it. */
  readonly #restored = new Map<Content, Writes>();
  #next: Writes = 1n;

  constructor(around: Surroundings) {
    this.#around = around;
  }

  /** Returns a function that takes the acceptance back, for a command that is refused. */
  acceptOlderData(service: string, source: string): () => void {
    const { accepted } = this.#getAccount(service);
    const isNew = !accepted.has(source);
    accepted.add(source);
    return () => void (isNew && accepted.delete(source));
  }
  acceptEmptyVolume(service: string, volume: string): void {
    this.#getAccount(service).announcedEmpty.add(volume);
  }
  noteRestored(directory: Content): void {
    // A service on another directory goes on writing until the restore stops it.
    this.#restored.set(directory, ALL_WRITES);
  }

  confirmWrite({ service, directory }: RunningServer): void {
    const account = this.#getAccount(service);
    directory.writes |= this.#next;
    directory.modified = this.#around.clock.now();
    // A server on a host that is cut off outlasts a switch. The user has given up its directory with that switch.
    if (directory === account.directory) account.owed |= this.#next;
    this.#next <<= 1n;
    this.counts.confirmed++;
  }

  checkStart(server: RunningServer): void {
    const { service, mount, directory } = server;
    const account = this.#getAccount(service);
    if (this.#restored.get(directory) === ALL_WRITES) this.#restored.set(directory, this.#next - 1n);
    const missing = account.owed & ~directory.writes;
    if (missing !== 0n) {
      if ((missing & ~(this.#restored.get(directory) ?? 0n)) === 0n) this.counts['starts on backups']++;
      else if (directory.writes === 0n && account.announcedEmpty.has(mount.source))
        this.counts['starts on empty volumes']++;
      else {
        rule(
          account.accepted.has(mount.source),
          'no silent switch to older data',
          () =>
            `${describeServer(server)} lacks ${countWrites(missing)} of ${countWrites(account.owed)} confirmed writes`,
        );
        this.counts['starts on older data']++;
      }
    }
    if (missing !== 0n) this.#giveUp(service, (account.directory?.writes ?? 0n) & ~directory.writes);
    if (directory !== account.directory) account.accepted.delete(mount.source);
    account.owed &= directory.writes;
    account.directory = directory;
  }

  /** The user has left these writes behind, also those that the database has confirmed under an earlier name. */
  #giveUp(service: string, writes: Writes): void {
    const stack = service.slice(0, service.indexOf('_') + 1);
    for (const [name, account] of this.#accounts) if (stack !== '' && name.startsWith(stack)) account.owed &= ~writes;
  }
  #getAccount(service: string): Account {
    const account = this.#accounts.get(service) ?? {
      owed: 0n,
      directory: undefined,
      accepted: new Set(),
      announcedEmpty: new Set(),
    };
    this.#accounts.set(service, account);
    return account;
  }
}
