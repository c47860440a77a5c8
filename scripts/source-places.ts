import { existsSync, readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { fileURLToPath } from 'node:url';

/**
 * Replaces the places in compiled files that stack traces name by those in the sources. Node.js does that with
 * `--enable-source-maps`, but then reads the map of each module that it loads, also when nothing fails.
 */
export function withSourcePlaces(text: string): string {
  return text.replace(/(file:\/\/\/\S+\.js):(\d+):(\d+)/g, (place, url: string, line: string, column: string) => {
    const mapUrl = new URL(`${url}.map`);
    if (!existsSync(mapUrl)) return place;
    const map = new SourceMap(JSON.parse(readFileSync(mapUrl, 'utf8')) as SourceMapPayload);
    const found = map.findEntry(Number(line) - 1, Number(column) - 1);
    if (!('originalSource' in found)) return place;
    const source = fileURLToPath(new URL(found.originalSource, url));
    return `${source}:${found.originalLine + 1}:${found.originalColumn + 1}`;
  });
}
