import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { must } from '../../lib/assert.js';
import type { Role } from '../../web/protocol/messages.js';
import { patiently } from '../lab/patience.js';
import { mainFile } from '../lab/programs.js';
import { start } from '../lab/run.js';

/** The name under which the page acts in tests and pictures. */
export const AUTHOR = 'ana';

/** No lab contains the process, so nothing else would end it after a crash. */
const ENDS_WITH_PARENT = ['setpriv', '--pdeathsig', 'TERM', '--'];
const LINK = /http:\/\/127\.0\.0\.1:\d+\/#token=[\w-]+/;

interface UiOptions {
  role?: Role;
  /** The name under which the page acts. */
  author?: string;
  /** The folder of another version. */
  release?: string | undefined;
}

/** A running `swarm ui`. It runs outside the lab, so that a browser of this machine reaches it. */
export class UiProcess {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  readonly #lines: AsyncIterator<string>;
  #hasLink = false;
  #errors = '';

  /** `socket`: the control socket of a manager. */
  constructor(socket: string, { role = 'admin', author, release }: UiOptions = {}) {
    const swarm = [process.execPath, mainFile('cli', release), '-H', `unix://${socket}`];
    this.#child = start([...ENDS_WITH_PARENT, ...swarm, 'ui', '--port', '0', '--role', role], {
      env: author === undefined ? {} : { SWARM_AUTHOR: author },
    });
    this.#child.stdin?.on('error', () => undefined); // it has ended, which `link` reports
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
