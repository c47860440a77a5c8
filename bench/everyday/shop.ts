/**
 * The stack on which one interface does all jobs, and what the benchmark expects of it. The service `app` has two
 * volumes. `web` has a published port and a config, and has printed the lines that `logs` reads. All services listen,
 * since a rehearsal would watch a silent one for a minute.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { trySystemCall } from '../../lib/system-errors.js';
import type { Inputs } from './inputs.js';
import { WORKER, type Stage } from './stage.js';

export const VOLUMES = ['data', 'uploads'];
/** A file of the volume `data`, which is new at each change. */
export const MARKER = 'marker';

export interface ShopService {
  image: string;
  command: string[];
  /** Containers carry them, so that the engines show which version runs. */
  labels: { 'bench.service': string; 'bench.version': string };
}

export class Shop {
  readonly name: string;
  /** The stack that follows a branch. */
  readonly site: string;
  readonly stage: Stage;
  readonly inputs: Inputs;
  /** Of the services that a deploy changes. */
  version = 1;
  appVersion = 1;
  siteVersion = 0;
  webReplicas = 1;
  dataHost = WORKER;
  marker = '';
  readonly #checksums = new Map<string, number>();
  #writes = 0;

  constructor(name: string, stage: Stage, inputs: Inputs) {
    this.name = name;
    this.site = `${name}-site`;
    this.stage = stage;
    this.inputs = inputs;
  }

  get lastLogLine(): string {
    return `${this.inputs.word} ${this.inputs.logLines}`;
  }

  describeService(name: string): ShopService {
    const { changedServices, word, logLines } = this.inputs;
    const version = name === 'app' ? this.appVersion : changedServices.includes(name) ? this.version : 1;
    const serve = `seq ${logLines} | sed "s/^/${word} /"; exec httpd -f -p 80`;
    return {
      image: this.stage.formatImage(name === 'app' ? version : 1),
      command: name === 'web' ? ['sh', '-c', serve] : ['httpd', '-f'],
      labels: { 'bench.service': name, 'bench.version': String(version) },
    };
  }

  /** Returns the stack's files by their paths, the Compose file first, and writes them into the stage's folder. */
  writeProject(): Record<string, string> {
    const extras: Record<string, object> = {
      web: { ports: ['8080:80'], configs: ['settings'], deploy: { replicas: this.webReplicas } },
      app: { volumes: VOLUMES.map((volume) => `${volume}:/${volume}`) },
    };
    const services = [...this.inputs.services, 'app'].map(
      (name) => [name, { ...this.describeService(name), init: true, ...extras[name] }] as const,
    );
    const compose = {
      version: '3.8',
      services: Object.fromEntries(services),
      volumes: Object.fromEntries(VOLUMES.map((volume) => [volume, {}])),
      configs: { settings: { file: './settings.txt' } },
    };
    const files = { 'compose.yaml': JSON.stringify(compose, null, 2), 'settings.txt': this.inputs.word };
    for (const [path, text] of Object.entries(files)) writeFileSync(join(this.stage.home, path), text);
    return files;
  }

  /** Pushes the site's next version. */
  async pushCommit(): Promise<void> {
    const version = ++this.siteVersion;
    const git = await this.stage.git;
    await git.push(`Version ${version}`, {
      'compose.yaml': 'services: { site: { build: { context: ., network: none }, init: true } }',
      Dockerfile: `FROM busybox\nCOPY index.html /\nLABEL bench.version=${version}\nCMD ["httpd", "-f"]`,
      'index.html': `${this.name} ${this.inputs.word} ${version}`,
    });
  }

  /** Whether the engines run exactly the expected containers. With `host`, those without data must be there. */
  async isRunning(host?: string): Promise<boolean> {
    const containers = await this.stage.listContainers(this.name);
    const expected = [...this.inputs.services, 'app'].flatMap((name) =>
      Array<string>(name === 'web' ? this.webReplicas : 1).fill(
        `${name} ${this.describeService(name).labels['bench.version']}`,
      ),
    );
    const found = containers
      .filter((one) => one.host === (one.Labels['bench.service'] === 'app' ? this.dataHost : (host ?? one.host)))
      .map(({ Labels }) => `${Labels['bench.service']} ${Labels['bench.version']}`);
    return containers.length === expected.length && found.sort().join() === expected.sort().join();
  }

  async isSiteRunning(): Promise<boolean> {
    const containers = await this.stage.listContainers(this.site);
    return containers.map(({ Labels }) => Labels['bench.version']).join() === String(this.siteVersion);
  }

  /** Writes new content into these files and the marker. Unless `isExpected`, a restore must undo that. */
  writeFiles(files: Inputs['files'], { isExpected = true } = {}): void {
    const marker = `${this.name} ${this.inputs.word} ${++this.#writes}`;
    const write = (name: string, content: Buffer): void => {
      mkdirSync(dirname(this.#locate(name)), { recursive: true });
      writeFileSync(this.#locate(name), content);
      if (isExpected) this.#checksums.set(name, crc32(content));
    };
    for (const { volume, path, bytes } of files) write(`${volume}/_data/${path}`, this.inputs.drawBytes(bytes));
    write(`data/_data/${MARKER}`, Buffer.from(marker));
    if (isExpected) this.marker = marker;
  }

  hasExpectedFiles(): boolean {
    const readChecksum = (name: string): number =>
      trySystemCall(
        () => crc32(readFileSync(this.#locate(name))),
        () => NaN,
      );
    return this.#checksums.size > 0 && [...this.#checksums].every(([name, sum]) => readChecksum(name) === sum);
  }

  #locate(name: string): string {
    return `${this.stage.lab.getRoot(this.dataHost)}/var/lib/docker/volumes/${this.name}_${name}`;
  }
}
