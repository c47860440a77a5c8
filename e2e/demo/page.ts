/** The page of the demo's cluster, and the key that gets a new link. */
import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { onEnter } from '../../cli/commands/ui/enter.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Lab } from '../lab/lab.js';
import { UiProcess } from '../page/ui-process.js';

/** How long the story waits for somebody at a terminal to open the link. */
const MOMENT_S = 20;

export class DemoPage {
  readonly #lab: Lab;
  readonly #keys = new EventEmitter();
  readonly #stopReading = onEnter({ input: process.stdin, isInputTty: process.stdin.isTTY }, () =>
    this.#keys.emit('enter'),
  );
  #ui: UiProcess | undefined;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  async invite(): Promise<void> {
    console.log(`\nWatch the cluster in a browser:\n\n  ${await this.#link()}\n`);
    if (!process.stdin.isTTY || !process.stdout.isTTY) return;
    console.log(`The story goes on in ${MOMENT_S} seconds, or when you press Enter.`);
    await Promise.race([once(this.#keys, 'enter'), sleep(MOMENT_S * 1000, undefined, { ref: false })]);
  }

  /** Returns a new link. From now on, Enter prints another one. */
  async offerLinks(): Promise<string> {
    const link = await this.#link();
    this.#keys.on('enter', () => void this.#link().then(console.log, (error) => console.error(getErrorMessage(error))));
    return link;
  }

  async close(): Promise<void> {
    this.#stopReading();
    await this.#ui?.stop();
  }

  /** The first link needs a cluster. The page uses h1, which never loses its power. */
  #link(): Promise<string> {
    this.#ui ??= new UiProcess(this.#lab.controlSocket('h1'));
    return this.#ui.link();
  }
}
