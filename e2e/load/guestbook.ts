/** A site with SQLite and uploads in one volume. Each request stores a file and then its row, and confirms both. */
import type { Lab } from '../lab/lab.js';

const SQL = 'sqlite3 -cmd ".timeout 5000" /data/book.db';
const SIGN = `#!/bin/sh
n=$QUERY_STRING; echo $n >/data/uploads/$n && ${SQL} "INSERT INTO entries VALUES ($n)" && printf '\\nsigned'`;
const READ = `#!/bin/sh
echo; ${SQL} 'PRAGMA integrity_check'; for n in $(${SQL} 'SELECT n FROM entries'); do cat /data/uploads/$n || echo lost; done`;
const SERVE = `mkdir -p /www/cgi-bin /data/uploads; cd /www/cgi-bin
echo "$1" >sign; echo "$2" >read; chmod +x *
${SQL} 'CREATE TABLE IF NOT EXISTS entries (n)'
exec httpd -f -p 80 -h /www`;

/** For a stack file with the volume `data`, on hosts that have `sqliteImage`. */
export const GUESTBOOK_SERVICE = {
  image: 'sqlite:3',
  init: true,
  command: ['sh', '-c', SERVE, 'sh', SIGN, READ].map((text) => text.replaceAll('$', '$$$$')),
  ports: ['8080:80'],
  volumes: ['data:/data'],
};

const request = (lab: Lab, host: string, path: string, seconds: number) =>
  lab.exec(host, ['curl', '-fsS', '--noproxy', '*', '-m', String(seconds), `http://127.0.0.1:8080/cgi-bin/${path}`]);

/** Returns whether the site has confirmed the entry to a visitor on this host. */
export const signGuestbook = async (lab: Lab, host: string, entry: number): Promise<boolean> =>
  (await request(lab, host, `sign?${entry}`, 3)).stdout === 'signed';

/** Returns the entries. Throws if the database is damaged, or a row lacks its file. */
export async function readGuestbook(lab: Lab, host: string): Promise<number[]> {
  const { stdout, stderr } = await request(lab, host, 'read', 120);
  const [check, ...entries] = stdout.trim().split('\n');
  if (check !== 'ok' || entries.includes('lost')) throw new Error(`the guestbook is damaged: ${stdout}${stderr}`);
  return entries.map(Number);
}
