import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { must } from '../../lib/assert.js';
import type { Role } from '../../web/protocol/messages.js';
import { patiently } from '../lab/patience.js';
import { mainFile } from '../lab/programs.js';
import { start } from '../lab/run.js';

/** The name under which the page acts. */
export const AUTHOR = 'ana';

const LINK = /http:\/\/127\.0\.0\.1:\d+\/#token=[\w-]+/;

/** A running `swarm ui`. It runs outside the lab, so that a browser of this machine reaches it. */
export class UiProcess {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  readonly #lines: AsyncIterator<string>;
  #hasLink = false;
  #errors = '';

  /** `socket`: the control socket of a manager. */
  constructor(socket: string, role: Role = 'operate') {
    const flags = ['--port', '0', ...(role === 'view' ? ['--role', role] : [])];
    this.#child = start([process.execPath, mainFile('cli'), '-H', `unix://${socket}`, 'ui', ...flags], {
      env: { SWARM_AUTHOR: AUTHOR },
    });
    this.#ended = once(this.#child, 'close');
    this.#lines = createInterface({ input: must(this.#child.stdout, 'its output') })[Symbol.asyncIterator]();
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.#errors += text));
  }

  get pid(): number {
    return must(this.#child.pid, 'the process of swarm ui');
  }

  /** Returns a link that has not been used: the first one, and then one for each press of Enter. */
  async link(): Promise<string> {
    if (this.#hasLink) this.#child.stdin?.write('\n');
    this.#hasLink = true;
    for (;;) {
      const line = await patiently('swarm ui prints a link', this.#lines.next());
      if (line.done) {
        await this.#ended;
        throw new Error(`swarm ui has ended: ${this.#errors.trim()}`);
      }
      const link = LINK.exec(line.value)?.[0];
      if (link !== undefined) return link;
    }
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGTERM');
    await patiently('swarm ui ends', this.#ended);
  }
}
