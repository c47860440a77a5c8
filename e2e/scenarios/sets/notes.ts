/** A stack that is deployed on its server, and so keeps its data in the folder of the project. */
import assert from 'node:assert/strict';
import type { Lab } from '../../lab/lab.js';

/** Each host has its own /var/lib. */
const PROJECT = '/var/lib/notes';

const SERVICES = {
  web: {
    image: 'busybox:latest',
    init: true,
    command: ['sleep', '1d'],
    volumes: ['./data:/data', './title:/title', './settings:/settings:ro', 'index:/index'],
  },
};
const WRITE = `mkdir /data/old; echo first >/data/old/note; chown 33:34 /data/old/note; chmod 640 /data/old/note
  ln -s /etc/hostname /data/link; echo diary >/title; echo one >/index/count`;
const READ = `cat /data/old/note /title /settings /index/count; stat -c '%u:%g %a' /data/old/note; readlink /data/link
  ls -A /data`;

export class Notes {
  readonly #lab: Lab;
  readonly #host: string;

  constructor(lab: Lab, host: string) {
    this.#lab = lab;
    this.#host = host;
  }

  /** Runs a script of the user in the project's folder. Returns all that it prints. */
  type(script: string): Promise<string> {
    return this.#lab.must(this.#host, ['sh', '-ec', `exec 2>&1; mkdir -p ${PROJECT}; cd ${PROJECT}\n${script}`]);
  }
  run(script: string): Promise<string> {
    return this.#lab.swarm(this.#host, ['exec', 'notes_web', 'sh', '-ec', script]);
  }
  findContainer(): Promise<string> {
    return this.type('docker ps -q --filter name=notes_web');
  }

  async deploy(settings: object = {}, flags = ''): Promise<void> {
    const file = JSON.stringify({ ...settings, services: SERVICES, volumes: { index: {} } });
    await this.type(
      `echo '${file}' >compose.yaml; swarm stack deploy ${flags} --resolve-image never -c compose.yaml notes`,
    );
  }
  async create(): Promise<void> {
    await this.type('mkdir data; echo untitled >title; echo dark >settings');
    await this.deploy();
    await this.run(WRITE);
  }
  async damage(): Promise<void> {
    await this.run('rm /data/old/note; echo spam | tee /data/later /title /index/count');
  }
  async assertWhole(): Promise<void> {
    assert.equal(await this.run(READ), 'first\ndiary\ndark\none\n33:34 640\n/etc/hostname\nlink\nold\n');
  }
}
