/** The call `standby-promote`, with the steps of agent/volumes/promotion.ts. It can break between them. */
import { REFUSED_EXIT_CODE } from '../../../model/volume/calls/standby.js';
import { parseMarkEpoch } from '../../../model/volume/marks.js';
import { contentOf, type Copy } from '../host/disk.js';
import { checkAtRest, type DiskObserver, type Handlers } from '../host/handlers.js';
import { runScript } from './scripts.js';
import type { Servers } from './servers.js';

export function promotionCalls(servers: Servers, observer: DiskObserver): Pick<Handlers, 'standby-promote'> {
  /** By the clone: where the data is that it has replaced. */
  const asides = new WeakMap<Copy, string>();
  return {
    'standby-promote': async ({ volume, clone, mark, promotion }, host, { work }) => {
      const { disk } = host;
      const [source, present] = [disk.volumes.get(clone), disk.volumes.get(volume)?.mark];
      if (present === mark) return { setAside: (source && asides.get(source)) ?? '' };
      if (!source || parseMarkEpoch(present) >= parseMarkEpoch(mark)) return { refused: true };
      if (source.mark !== mark) {
        checkAtRest(host, volume);
        if (runScript(servers, host, { ...promotion, input: '' }).code === REFUSED_EXIT_CODE) return { refused: true };
        await work(100, 100, 3_000);
        source.mark = mark;
      }
      if (source.database) {
        checkAtRest(host, volume);
        asides.set(source, disk.adopt(volume, source));
        Object.assign(source, contentOf({ writes: 0n, modified: source.modified }));
        observer.notePromoted?.(host, volume);
        await work(10);
      }
      disk.mark(volume, mark);
      return { setAside: asides.get(source) ?? '' };
    },
  };
}
