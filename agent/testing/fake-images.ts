/** The images of an engine behind its API. On a full disk it fails as Docker does: after it has dropped a name. */
import { EngineFailure, type EngineReply } from '../../engine/client.js';
import type { ListedContainer } from '../../engine/own-containers.js';
import type { ImageEngine, ListedImage } from '../disk/unused-images.js';

type Image = ListedImage & { RepoTags: string[] };

export class FakeImages implements ImageEngine {
  images: Image[] = [];
  containers: ListedContainer[] = [];
  isFull = false;

  add(Id: string, RepoTags: string[], more: Partial<ListedImage> = {}): void {
    this.images.unshift({ Id, Created: this.images.length, Size: 10, Labels: null, ...more, RepoTags });
  }
  use(ImageID: string, more: Partial<ListedContainer> = {}): void {
    this.containers.push({ Id: `of-${ImageID}`, Names: ['/c'], Labels: {}, State: 'exited', ImageID, ...more });
  }
  get ids(): string[] {
    return this.images.map(({ Id }) => Id).sort();
  }

  async get<Answer>(path: string): Promise<Answer> {
    const found = await this.find<Answer>(path);
    if (found === undefined) throw new EngineFailure(404, 'No such image');
    return found;
  }
  find<Answer>(path: string): Promise<Answer | undefined> {
    const lists: Record<string, object> = { '/images/json': this.images, '/containers/json': this.containers };
    const found = lists[path] ?? this.#image(path.replace(/\/json$/, ''));
    return Promise.resolve(structuredClone(found) as Answer | undefined);
  }
  async fetch(method: string, path: string): Promise<EngineReply> {
    if (method === 'DELETE') this.containers = this.containers.filter(({ Id }) => path !== `/containers/${Id}?v=1`);
    const found = await this.find<object>(path);
    return { status: found ? 200 : 404, rawHeaders: [], bytes: Buffer.from(JSON.stringify(found ?? {})) };
  }
  delete(path: string): Promise<unknown> {
    const image = this.#image(path);
    if (!image) return Promise.reject(new EngineFailure(404, 'No such image'));
    const others = image.RepoTags.filter((name) => `/images/${name}` !== path);
    const isName = others.length < image.RepoTags.length;
    image.RepoTags = others;
    if (isName && this.isFull) return Promise.reject(new EngineFailure(500, 'write: no space left on device'));
    if (others.length === 0) this.images = this.images.filter((one) => one !== image);
    return Promise.resolve([]);
  }

  #image(path: string): Image | undefined {
    const name = decodeURIComponent(path).replace('/images/', '');
    return this.images.find(({ Id, RepoTags }) => Id === name || RepoTags.includes(name));
  }
}
