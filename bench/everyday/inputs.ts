/** What a run of the benchmark works on. The same case and seed give the same inputs. */
import { createCipheriv, type Cipheriv } from 'node:crypto';
import { SeededRandom } from '../../lib/random.js';

/** `large` is ten times a usual stack. The seed varies the files and the lines by up to a tenth. */
const SIZES = {
  small: { services: 1, addedReplicas: 1, files: 20, bytes: 1e6, logLines: 200 },
  large: { services: 20, addedReplicas: 10, files: 2_000, bytes: 100e6, logLines: 20_000 },
};
export type CaseName = keyof typeof SIZES;
export const CASES = Object.keys(SIZES) as CaseName[];

export class Inputs {
  /** The services without data. */
  readonly services: string[];
  /** Those that a deploy changes. */
  readonly changedServices: string[];
  readonly addedReplicas: number;
  readonly logLines: number;
  /** The size of each file, by its volume and its path there. */
  readonly files: { volume: string; path: string; bytes: number }[];
  /** Those that change between two backups. */
  readonly changedFiles: Inputs['files'];
  readonly word: string;
  /** A key stream is reproducible, does not compress, and is much faster than `SeededRandom`. */
  readonly #stream: Cipheriv;

  constructor(name: CaseName, seed: number) {
    const size = SIZES[name];
    const random = new SeededRandom(seed);
    const vary = (count: number): number => Math.round((count * (90 + random.int(21))) / 100);
    const draw = <Item>(items: readonly Item[], share: number): Item[] =>
      items
        .map((item) => ({ item, rank: random.int(2 ** 30) }))
        .sort((a, b) => a.rank - b.rank)
        .slice(0, Math.ceil(share * items.length))
        .map(({ item }) => item);
    this.services = ['web', ...Array.from({ length: size.services - 1 }, (_, index) => `worker${index + 1}`)];
    this.changedServices = draw(this.services, 0.5);
    this.addedReplicas = size.addedReplicas;
    this.logLines = vary(size.logLines);
    this.files = Array.from({ length: vary(size.files) }, (_, index) => ({
      volume: index % 2 === 0 ? 'data' : 'uploads',
      path: `folder${random.int(Math.ceil(size.files / 20))}/file${index}`,
      bytes: 1 + random.int((2 * size.bytes) / size.files),
    }));
    this.changedFiles = draw(this.files, 0.05);
    this.word = Buffer.from(random.bytes(6)).toString('hex');
    this.#stream = createCipheriv('aes-128-ctr', random.bytes(16), random.bytes(16));
  }

  drawBytes(count: number): Buffer {
    return this.#stream.update(Buffer.alloc(count));
  }
}
