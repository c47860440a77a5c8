/** Reads single layers from an engine's image store, because the engine's API exports only whole images. */
import { text } from 'node:stream/consumers';
import type { EngineClient } from '../../../engine/client.js';
import { parseLayerIds } from '../../../engine/images/content-digest.js';
import { hasCode } from '../../../lib/errors.js';
import type { ImageInspectResponse } from '../../containers/node-images.js';
import type { FileSpool, SpooledFile } from '../spool.js';
import { withHostFiles } from './host-files.js';
import { listCandidateLayouts, type StoreInfo } from './layouts.js';

export interface ImageConfig {
  text: string;
  /** The diff ids of the layers, from the lowest. */
  layers: string[];
}

export interface ImageReadResult {
  config: ImageConfig;
  /** Contains at least the wanted layers, keyed by diff id. */
  layers: Map<string, SpooledFile>;
}

export interface LayerReadRequest {
  isWanted: (id: string) => boolean;
  spool: FileSpool;
}

/**
 * Reads the image's configuration and the wanted layers, which are buffered in `spool`, a temporary file. Tries each
 * on-disk layout that the engine may have. Returns undefined if none works, and the image must be exported instead.
 * Throws FILE_UNWRITABLE.
 */
export async function readFromImageStore(
  engine: EngineClient,
  image: ImageInspectResponse,
  { isWanted, spool }: LayerReadRequest,
): Promise<ImageReadResult | undefined> {
  const ids = [...(image.RootFS?.Layers ?? [])];
  const indexesById = new Map(ids.filter(isWanted).map((id) => [id, ids.indexOf(id)]));
  const info = await engine.get<StoreInfo>('/info').catch(fallBackToExport);
  for (const layout of listCandidateLayouts(info ?? {}, image, [...indexesById.values()])) {
    const result = await withHostFiles(engine, { image: image.Id, folders: layout.folders }, async (files) => {
      const parts = await layout.open(files);
      const config = { text: await text(parts.config), layers: ids };
      if (parseLayerIds(config.text)?.join() !== ids.join()) return undefined;
      const layers = new Map<string, SpooledFile>();
      for (const [id, index] of indexesById) layers.set(id, await spool.add(parts.readLayer(index)));
      return { config, layers };
    }).catch(fallBackToExport);
    if (result) return result;
  }
  return undefined;
}

/**
 * Ignores the error, so that the caller exports the image: an engine may forbid mounts, or use another layout. If the
 * engine is broken, the export reports that.
 */
function fallBackToExport(error: unknown): undefined {
  if (hasCode(error, 'FILE_UNWRITABLE')) throw error;
}
