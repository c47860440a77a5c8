/** A host that is no node, with the sources of the stack `shop`: three services of one image. It reaches h1 by ssh. */
import type { Lab } from '../../lab/lab.js';
import type { Result } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';

export const SERVICES = ['web', 'worker', 'clock'];
const FOLDER = '/var/lib/shop';

/** `COPY .` also takes the `.dockerignore`, which the docker command changes for an inline Dockerfile. */
const STACK = `name: shop
services:
  web: &app
    build:
      context: app
      network: none
      dockerfile_inline: |
        FROM base
        COPY . /app
    command: sleep 1d
    stop_grace_period: 0s
    network_mode: none
    deploy: {mode: global, update_config: {parallelism: 0, monitor: 1ms}}
  worker: &single
    <<: *app
    deploy: {update_config: {monitor: 1ms}}
  clock: *single`;

export class Laptop {
  readonly #lab: Lab;
  readonly #host: string;
  readonly #env: Record<string, string>;

  private constructor(lab: Lab, host: string, env: Record<string, string>) {
    this.#lab = lab;
    this.#host = host;
    this.#env = env;
  }

  static async at(lab: Lab, host: string): Promise<Laptop> {
    const ssh = await LabSsh.of(lab);
    await ssh.serve('h1');
    const laptop = new Laptop(lab, host, { ...(await ssh.client(host)), SWARM_HOST: 'ssh://root@h1' });
    await laptop.type('mkdir app; cat >compose.yaml; echo .env | tee app/.env >app/.dockerignore', STACK);
    await laptop.edit('1');
    return laptop;
  }

  /** Runs a script in the folder of the sources, which must succeed. Returns its standard output. */
  type(script: string, input?: string): Promise<string> {
    return this.#lab.must(this.#host, shell(script), { env: this.#env, input });
  }

  try(script: string): Promise<Result> {
    return this.#lab.exec(this.#host, shell(script), { env: this.#env });
  }

  /** Changes the one line of /app/version. */
  async edit(version: string): Promise<void> {
    await this.type(`echo ${version} >app/version`);
  }

  /** Makes the image `base` from busybox, with a layer for each script. Each writes files into the current folder. */
  async makeBase(scripts: readonly string[]): Promise<void> {
    const folders = scripts.map((script, index) => `mkdir ${index}; (cd ${index}; ${script})`);
    const dockerfile = ['FROM busybox', ...scripts.map((_, index) => `COPY ${index} /lib/${index}`)].join('\n');
    await this.type(
      `rm -rf base; mkdir base; cd base; cat >Dockerfile; ${folders.join('; ')}; docker build --quiet --tag base .`,
      dockerfile,
    );
  }

  /** As on another machine, which has neither the builder's cache nor ours. */
  async forgetBuilds(): Promise<void> {
    await this.type('docker image prune --all --force --filter label=swarm-ts.built; rm -rf ~/.cache');
  }
}

const shell = (script: string): string[] => ['bash', '-ec', `mkdir -p ${FOLDER}; cd ${FOLDER}\n${script}`];
