/** For tests: an engine whose volumes are folders, and whose containers are only entries in memory. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { SystemClock, type Clock } from '../../lib/clock.js';
import { EngineFailure, type EngineCallOptions } from '../../engine/client.js';
import { TASK_LABEL } from '../../engine/labels.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { silentLog, type Log } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { VolumeArchiveService } from '../volumes/volumes.js';

interface Body {
  Name?: string;
  Labels?: Record<string, string>;
  HostConfig?: { Mounts: { Source: string }[] };
}
interface Answered {
  id: string;
  query: string;
  body: Body;
  /** Whether the engine ends in the middle. */
  isTorn: boolean;
}

export class FakeEngine {
  readonly root: string;
  readonly options: string[];
  readonly addr: string;
  readonly guard = undefined;
  /** Labels of the containers. */
  readonly containers = new Map<string, Record<string, string>>();
  /** The volume of each container that has one. */
  readonly mounts = new Map<string, string>();
  readonly names = new Map<string, string>();
  /** Containers that have all their labels from their image. */
  readonly inheriting = new Set<string>();
  /** Containers that have run. */
  readonly ended = new Set<string>();
  /** Labels of the volumes that have some. */
  readonly labels = new Map<string, Record<string, string>>();
  /** Options of the driver, of the volumes that have some. */
  readonly driverOptions = new Map<string, Record<string, string>>();
  /** Names of the running containers that use each volume. */
  readonly running = new Map<string, string[]>();
  /** All requests, with "copy" for the volume of a copy. */
  readonly requests: string[] = [];
  /** The engine fails after this number of requests, for the next `outage` ones. `isTorn`: it does half of the first. */
  failure = { after: Infinity, outage: Infinity, isTorn: false };
  /** The swarmd that uses the engine. */
  copies: VolumeArchiveService;
  #made = 0;

  /** `users`: name of the folder that an engine has when it remaps users. */
  constructor(t: TestContext, users = '', disk = tmpdir()) {
    const folder = mkdtempSync(join(disk, 'volumes-'));
    this.root = join(folder, users);
    this.options = users === '' ? [] : ['name=userns'];
    mkdirSync(join(this.root, 'volumes'), { recursive: true });
    this.addr = `unix://${join(folder, 'socket')}`;
    const server = createServer((request, response) => void this.#unpack(request, response));
    server.listen(join(folder, 'socket'));
    t.after(() => {
      server.close();
      rmSync(folder, { recursive: true });
    });
    this.copies = this.newSwarmd();
  }
  newSwarmd({ log = silentLog, clock = new SystemClock() }: { log?: Log; clock?: Clock } = {}): VolumeArchiveService {
    return (this.copies = new VolumeArchiveService(this, { clock, random: new SystemRandom(), log }));
  }
  /** Resolves when the present swarmd has finished and removed what copies have left. */
  async removeLeft(): Promise<void> {
    await this.copies.volumeGuard.removeLeftovers();
    await this.copies.volumeGuard.recoveryDone;
  }
  folder(name: string): string {
    return join(this.root, 'volumes', name, '_data');
  }
  volumes(): string[] {
    return readdirSync(join(this.root, 'volumes')).sort();
  }
  make(name: string, files: Record<string, string>): void {
    mkdirSync(this.folder(name), { recursive: true });
    for (const [file, content] of Object.entries(files)) writeFileSync(join(this.folder(name), file), content);
  }
  content(name: string): string[] {
    return readdirSync(this.folder(name)).map(
      (file) => `${file}: ${readFileSync(join(this.folder(name), file), 'utf8')}`,
    );
  }
  /** Adds a container, such as one that a copy has left. */
  leave(id: string, labels: Record<string, string>): void {
    mkdirSync(join(this.root, 'containers', id), { recursive: true });
    this.containers.set(id, labels);
    if (TASK_LABEL in labels) this.names.set(id, `web.1.${labels[TASK_LABEL]}`);
  }

  /** Throws if the engine has gone. Returns whether it ends in the middle of this request. */
  #begin(request: string): boolean {
    const { after, outage, isTorn } = this.failure;
    const at = this.requests.push(request.replaceAll(/copy-\w+/g, 'copy')) - 1;
    if (at < after || at >= after + outage) return false;
    if (at === after && isTorn) return true;
    throw gone();
  }

  async find<Answer>(path: string): Promise<Answer | undefined> {
    const { status, bytes } = await this.fetch('GET', path);
    return status === 200 ? (JSON.parse(bytes.toString()) as Answer) : undefined;
  }
  /** Returns the archive of a container's volume. */
  async open(method: string, url: string, { signal }: EngineCallOptions = {}) {
    await Promise.resolve();
    signal?.throwIfAborted();
    const [, id = ''] = /^\/containers\/([^/]+)\/archive/.exec(url) ?? [];
    const volume = this.mounts.get(id) ?? '';
    if (this.#begin(`${method} archive of ${volume}`)) throw gone();
    const archive = execFileSync('tar', ['c', '-C', this.folder(volume), '.']);
    return Object.assign(Readable.from([archive]), { statusCode: 200 });
  }
  async fetch(method: string, url: string, { body, signal }: EngineCallOptions = {}) {
    await Promise.resolve();
    signal?.throwIfAborted();
    const [path = '', query = ''] = decodeURIComponent(url).split('?');
    const [, kind = '', id = '', act = ''] = path.split('/');
    const told = (body && !Buffer.isBuffer(body) ? body : {}) as Body;
    const about = told.HostConfig?.Mounts[0]?.Source ?? told.Name ?? /"(?:volume|label)":\{"(.*?)"/.exec(query)?.[1];
    const isTorn = this.#begin(`${method} ${path}${about === undefined ? '' : ` ${about}`}`);
    const reply = (status: number, answer: unknown) => ({
      ...{ status, rawHeaders: [] },
      bytes: Buffer.from(JSON.stringify(answer ?? {})),
    });
    try {
      const answer = this.#answer(`${method} ${act || kind}`, { id, query, body: told, isTorn });
      if (isTorn) throw gone();
      return reply(200, answer);
    } catch (error) {
      if (error instanceof EngineFailure && !isTorn) return reply(error.statusCode, { message: error.message });
      throw error;
    }
  }

  #answer(what: string, { id, query, body, isTorn }: Answered): unknown {
    if (what === 'GET info') return { DockerRootDir: this.root, SecurityOptions: this.options };
    if (what === 'GET json') return { Config: { Labels: this.containers.get(id.replace('of-', '')) ?? null } };
    if (what === 'POST images') return { status: 'i1' };
    if (what === 'GET volumes') return id === '' ? { Volumes: this.#labelled(query) } : this.#volume(id);
    if (what === 'POST volumes') {
      const { Name: name = '', Labels: labels } = body;
      this.make(name, {});
      if (labels) this.labels.set(name, labels);
      return this.#volume(name);
    }
    if (what === 'DELETE volumes') {
      this.#volume(id);
      if ([...this.mounts.values()].includes(id) || this.running.get(id))
        throw new EngineFailure(409, 'volume is in use');
      this.labels.delete(id);
      const [first] = existsSync(this.folder(id)) ? readdirSync(this.folder(id)) : [];
      return rmSync(isTorn && first !== undefined ? join(this.folder(id), first) : join(this.folder(id), '..'), {
        recursive: true,
      });
    }
    if (what === 'POST containers') return this.#create(body, query.replace('name=', ''));
    if (what === 'POST rename') {
      const name = query.replace('name=', '');
      if (this.names.get(id) === name) throw new EngineFailure(400, 'this is its name already');
      return void this.names.set(id, name);
    }
    if (what === 'DELETE containers') {
      this.mounts.delete(id);
      return void this.containers.delete(id);
    }
    if (what === 'GET containers') return this.#list(query);
    return undefined;
  }
  #list(query: string): object[] {
    const [, volume] = /"volume":\{"(.*?)"/.exec(query) ?? [];
    const listed = [...this.containers].map(([Id, Labels]) => {
      const State = this.ended.has(Id) ? 'exited' : 'created';
      const ImageID = this.inheriting.has(Id) ? `of-${Id}` : 'i1';
      return { Id, ImageID, Names: [`/${this.names.get(Id) ?? Id}`], State, Labels };
    });
    if (volume === undefined) return listed.filter(({ Labels }) => labelIn(query) in Labels);
    const running = (this.running.get(volume) ?? []).map((Id) => ({
      Id,
      Names: [`/${Id}`],
      State: 'running',
      Labels: {},
    }));
    if (!query.includes('all=true')) return running;
    return [...running, ...listed.filter(({ Id }) => this.mounts.get(Id) === volume)];
  }
  #labelled(query: string): object[] {
    if (labelIn(query) === '') return this.volumes().map((name) => this.#volume(name));
    return [...this.labels].filter(([, labels]) => labelIn(query) in labels).map(([name]) => this.#volume(name));
  }
  #volume(name: string): object {
    if (!this.volumes().includes(name)) throw new EngineFailure(404, 'no such volume');
    const Labels = this.labels.get(name) ?? null;
    return {
      Name: name,
      Driver: 'local',
      Options: this.driverOptions.get(name) ?? null,
      Mountpoint: this.folder(name),
      Labels,
    };
  }
  #create({ Labels: labels = {}, HostConfig: config }: Body, name: string): { Id: string } {
    const id = `holder${++this.#made}`;
    const [mount] = config?.Mounts ?? [];
    if (mount) {
      if (!existsSync(this.folder(mount.Source))) this.make(mount.Source, {});
      this.mounts.set(id, mount.Source);
    }
    this.leave(id, labels);
    this.names.set(id, name);
    return { Id: id };
  }

  /** Unpacks an archive into a volume. */
  async #unpack(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [, id = '', path = ''] = /^\/containers\/([^/]+)\/archive\?path=(.*)/.exec(request.url ?? '') ?? [];
    const [sent] = await Promise.allSettled([buffer(request)]);
    if (sent.status === 'rejected') return; // the client has disconnected
    const volume = this.mounts.get(id) ?? '';
    try {
      const place = decodeURIComponent(path);
      const isTorn = this.#begin(`PUT archive to ${place} of ${volume}`);
      if (place === '/volume') {
        if (isTorn) this.make(volume, { part: 'of the data' });
        else execFileSync('tar', ['x', '-C', this.folder(volume)], { input: sent.value });
      }
      if (isTorn) throw gone();
      response.end();
    } catch {
      response.destroy();
    }
  }

  receive(name: string, archive: Readable, { replace = false, isAwaited = () => true } = {}) {
    return this.copies.receive(name, { replace, labels: {}, archive, isAwaited });
  }
  async send(name: string, live = false): Promise<Buffer> {
    const response = Object.assign(new PassThrough(), { writeHead: () => undefined });
    const sent = this.copies.send(name, { live, response });
    const [archive] = await Promise.all([buffer(response), sent]);
    return archive;
  }
}

/** Returns the label that the filters of a request name. */
const labelIn = (query: string): string => /"label":\{"(.*?)"/.exec(query)?.[1] ?? '';

const gone = (): SwarmError => swarmError('ENGINE_UNREACHABLE', { addr: 'unix:///engine', detail: 'it has gone' });
