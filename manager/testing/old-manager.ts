/** For tests: opens the manager's files of a fixture, as a store or as a whole manager. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../lib/assert.js';
import { parseTime, SystemClock, type Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { KeyFile } from '../../node/keys/key-file.js';
import { getFilesetsFolder, getRaftFolder, removeRaftLog } from '../../node/state/directory.js';
import { decodeBackup } from '../../proto/backup-file.js';
import { connect } from '../../proto/rpc/client.js';
import { LiveIdentity } from '../../proto/rpc/identity.js';
import { createTlsTransport } from '../../proto/rpc/transport.js';
import { LevelStorage } from '../../raft/storage-level.js';
import { testCipher } from '../../raft/testing/cipher.js';
import { issueForSelf } from '../access/ca/sign.js';
import { createLevelDisk } from '../cluster/members/disk.js';
import type { ManagerKeys } from '../cluster/members/keys.js';
import { openBackup } from '../cluster/recovery/backup.js';
import { bootstrapFromBackup } from '../cluster/recovery/offline.js';
import { Manager } from '../manager.js';
import { MemoryStore } from '../store/memory-store.js';
import { decodeObjects, unpackFiles, type Fixture, type StoredObjects } from './fixtures.js';

const ADDR = '127.0.0.1:0';
const random = new SystemRandom();
const refuse = (addr: string): Promise<never> => Promise.reject(swarmError('UNREACHABLE', { addr, detail: 'gone' }));

export class OldManager implements AsyncDisposable {
  readonly #fixture: Fixture;
  readonly #folder = mkdtempDisposableSync(join(tmpdir(), 'swarm-fixture-'));
  /** Begins at the time when the fixture was written, so that nothing has expired. */
  readonly #clock: Clock = new SystemClock();
  #manager: Manager | undefined;

  constructor(fixture: Fixture) {
    this.#fixture = fixture;
    unpackFiles(must(fixture.hosts['h1'], 'the manager').state, this.#folder.path);
    const began = this.#clock.monotonic();
    this.#clock.now = () => parseTime(fixture.written_at) + Math.round(this.#clock.monotonic() - began);
  }

  /** Returns the snapshot and the entries of the raft log, applied. */
  async replayLog(): Promise<MemoryStore> {
    const storage = new LevelStorage(join(getRaftFolder(this.#folder.path), 'log'), await this.#loadKeys());
    const { snapshot, entries } = must(await storage.load().finally(() => storage.close()), 'a log');
    const store = new MemoryStore({ clock: this.#clock });
    await store.restore(snapshot.index, snapshot.data);
    for (const { kind, index, data } of entries) if (kind === 'command') store.apply(index, data);
    return store;
  }

  openBackup(): ReturnType<typeof openBackup> {
    return openBackup(Buffer.from(this.#fixture.backup, 'base64'), { path: 'the backup', clock: this.#clock });
  }

  /** Replaces the raft log by one from the managers' backup, as `swarm manager restore` does. */
  async restoreBackup(): Promise<void> {
    const { store, header } = await this.openBackup();
    const options = { dir: getRaftFolder(this.#folder.path), keys: await this.#loadKeys(), clock: this.#clock, random };
    await removeRaftLog(this.#folder.path);
    await bootstrapFromBackup(options, { nodeId: header.node, addr: ADDR, certificatePem: '' }, store);
  }

  /** The manager reaches no other node, since their addresses were those of a lab. */
  async start(): Promise<Manager> {
    const [{ cluster, header }, keys] = [await this.openBackup(), await this.#loadKeys()];
    const { path } = this.#folder;
    const common = { clock: this.#clock, random, log: silentLog };
    const identity = new LiveIdentity(
      await issueForSelf({ cluster, nodeId: header.node, now: this.#clock.now(), random }),
    );
    this.#manager = await Manager.open({
      ...{ ...common, keys, advertiseAddr: ADDR },
      disk: createLevelDisk({ ...common, ...keys, dir: getRaftFolder(path), filesetsFolder: getFilesetsFolder(path) }),
      transport: {
        ...createTlsTransport({ ...common, identity, listenAddr: ADDR }),
        connect: (Service) => connect(Service, { unix: join(path, 'nobody.sock') }),
        probe: refuse,
        probeHost: () => Promise.resolve('silent'),
        fetchUnverifiedIdentity: () => Promise.resolve(undefined),
      },
      onFatal: (error) => {
        throw error;
      },
      onRemoved: () => undefined,
      onRoots: () => undefined,
      start: { kind: 'resume', via: () => [] },
      registry: { distribution: refuse },
    });
    return this.#manager;
  }

  /** Returns what the manager that runs has stored by now. */
  async listObjects(): Promise<StoredObjects> {
    const file = Buffer.concat(await must(this.#manager, 'a manager').backup());
    return decodeObjects(decodeBackup(file, 'the backup').payload);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#manager?.close();
    this.#folder.remove();
  }

  /** A manager that a unit test has run has no file of keys. */
  async #loadKeys(): Promise<ManagerKeys> {
    return (await KeyFile.load(this.#folder.path)) ?? { cipher: testCipher(), lockWith: () => Promise.resolve(false) };
  }
}
