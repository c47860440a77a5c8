import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import type { Image } from './image.js';
import { Pusher } from './push.js';
import { votingImages } from './voting-app.js';

/*
 * Creates the images of the voting app and pushes them to a registry: `npm run images -- HOST:PORT`. With --stdin,
 * reads descriptions of other images as JSON. Prints NAME@DIGEST of each.
 */

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { stdin: { type: 'boolean', default: false }, help: { type: 'boolean', default: false } },
});
const [addr] = positionals;
if (addr === undefined || values.help) {
  console.log('Usage: npm run images -- [--stdin] HOST:PORT');
  process.exit(values.help ? 0 : 1);
}
const images = values.stdin ? (JSON.parse(await text(process.stdin)) as Image[]) : await votingImages();
const pusher = new Pusher(addr);
for (const image of images) console.log(`${image.name}@${await pusher.push(image)}`);
