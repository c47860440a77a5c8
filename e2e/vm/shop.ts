/** A small project that uses each feature whose code depends on the host. All its services run busybox. */
import { dirname } from 'node:path';
import { getErrorMessage } from '../../lib/errors.js';
import type { Customer } from '../lab/customer.js';
import { shellWord, until } from '../lab/run.js';

export const SECRET = 'the key';

const DOCKERFILE = `FROM busybox
CMD ["httpd", "-f", "-v", "-h", "/www"]`;

const START = `#!/bin/sh
echo "started by the config"
exec "$@"`;

/** `/cgi-bin/notes?FOLDER&NOTE` adds a note, and confirms it once it is on the disk. Without a note, it only lists. */
const NOTES = `#!/bin/sh
file=/\${QUERY_STRING%&*}/notes note=\${QUERY_STRING#*&}
[ -z "$note" ] || { echo "$note" >>$file && sync $file \${file%/*}; } || exit 1
printf 'Content-Type: text/plain\\n\\n'
cat $file`;

const FILES = {
  Dockerfile: DOCKERFILE,
  '.dockerignore': '*',
  'start.sh': START,
  'www/cgi-bin/notes': NOTES,
  key: SECRET,
};

export class Shop {
  readonly #user: Customer;

  constructor(user: Customer) {
    this.#user = user;
  }

  /** Writes the project into the user's folder. */
  async write(compose: string): Promise<void> {
    for (const [path, text] of Object.entries({ ...FILES, 'compose.yaml': compose }))
      await this.#user.type(`mkdir -p ${dirname(path)}; cat >${path}`, text);
    await this.#user.type('chmod +x www/cgi-bin/notes');
  }

  /** Runs a command of `swarm` in the project's folder, which must succeed. Returns all that it prints. */
  swarm(words: string): Promise<string> {
    return this.#user.type(`swarm -H ssh://root@h1 ${words} 2>&1`);
  }

  /** Returns the notes in a folder of the site, after it has added `note`. `host` is the node that the visitor asks. */
  async visit(host: string, folder: string, note = ''): Promise<string[]> {
    return (await this.#user.type(formatVisit(host, folder, note))).split('\n').filter((line) => line !== '');
  }

  /** Waits until the site answers through the node, and returns the notes. */
  async awaitNotes(host: string, folder: string): Promise<string[]> {
    const answers = async (): Promise<boolean> => (await this.#user.try(formatVisit(host, folder, ''))).code === 0;
    await until(`the site answers through ${host}`, answers, { everyMs: 1_000 }).catch(async (cause: unknown) => {
      throw new Error(`the site does not answer:\n${await this.swarm('status').catch(getErrorMessage)}`, { cause });
    });
    return this.visit(host, folder);
  }
}

const formatVisit = (host: string, folder: string, note: string): string =>
  `curl -fsS --noproxy '*' -m 120 -H 'Host: shop.test' ${shellWord(`http://${host}/cgi-bin/notes?${folder}&${note}`)}`;
