/** Reads single layers from an engine's image store, because the engine's API exports only whole images. */
import { text } from 'node:stream/consumers';
import type { EngineClient } from '../../../engine/client.js';
import { layersIn } from '../../../engine/images/content-digest.js';
import { hasCode } from '../../../lib/errors.js';
import type { Inspected } from '../../containers/node-images.js';
import type { Spool, Spooled } from '../spool.js';
import { withHostFiles } from './host-files.js';
import { layoutsOf, type StoreInfo } from './layouts.js';

export interface ImageConfig {
  text: string;
  /** The diff ids of the layers, from the lowest. */
  layers: string[];
}

export interface Reading {
  config: ImageConfig;
  /** Contains at least the wanted layers, keyed by diff id. */
  layers: Map<string, Spooled>;
}

export interface ReadRequest {
  isWanted: (id: string) => boolean;
  spool: Spool;
}

/** Returns undefined if the image must be exported instead. Throws FILE_UNWRITABLE. */
export async function readStore(
  engine: EngineClient,
  image: Inspected,
  { isWanted, spool }: ReadRequest,
): Promise<Reading | undefined> {
  const ids = [...(image.RootFS?.Layers ?? [])];
  const wanted = new Map(ids.filter(isWanted).map((id) => [id, ids.indexOf(id)]));
  const info = await engine.get<StoreInfo>('/info').catch(leaveToExport);
  for (const layout of layoutsOf(info ?? {}, image, [...wanted.values()])) {
    const reading = await withHostFiles(engine, { image: image.Id, folders: layout.folders }, async (files) => {
      const parts = await layout.open(files);
      const config = { text: await text(parts.config), layers: ids };
      if (layersIn(config.text)?.join() !== ids.join()) return undefined;
      const layers = new Map<string, Spooled>();
      for (const [id, index] of wanted) layers.set(id, await spool.add(parts.layer(index)));
      return { config, layers };
    }).catch(leaveToExport);
    if (reading) return reading;
  }
  return undefined;
}

/**
 * Ignores the error, so that the caller exports the image: an engine may forbid mounts, or use another layout. If the
 * engine is broken, the export reports that.
 */
function leaveToExport(error: unknown): undefined {
  if (hasCode(error, 'FILE_UNWRITABLE')) throw error;
}
