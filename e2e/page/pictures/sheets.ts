/** Contact sheets: the pictures of one scene and one look, side by side. */
import { readFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import type { Look } from '../tab.js';
import { nameOf, type Picture } from './camera.js';

const SHEET_WIDTH = 2000;
/** A sheet shows the top of each picture. */
const CELLS: Record<Look['width'], { columns: number; shape: string }> = {
  wide: { columns: 3, shape: '4 / 3' },
  narrow: { columns: 6, shape: '2 / 5' },
};

/** Writes PREFIX-LOOK.png for each look. Returns the files. */
export async function writeSheets(browser: Browser, prefix: string, pictures: readonly Picture[]): Promise<string[]> {
  const page = await browser.newPage({ viewport: { width: SHEET_WIDTH, height: 100 } });
  const files: string[] = [];
  for (const [look, members] of Map.groupBy(pictures, (picture) => picture.look)) {
    const path = `${prefix}-${nameOf(look)}.png`;
    await page.setContent(sheetOf(look, members));
    await page.screenshot({ path, fullPage: true });
    files.push(path);
  }
  await page.close();
  return files;
}

function sheetOf({ width }: Look, pictures: readonly Picture[]): string {
  const { columns, shape } = CELLS[width];
  const cells = pictures.map(
    ({ view, file }) => `<div>${view}<p><img src="data:image/png;base64,${readFileSync(file, 'base64')}"></div>`,
  );
  return `<!doctype html><style>
    body { display: grid; grid-template-columns: repeat(${columns}, minmax(0, 1fr)); gap: 12px; margin: 12px }
    body { background: #555; color: white; font: 16px/1.6 sans-serif }
    p { margin: 0; aspect-ratio: ${shape}; overflow: hidden }
    img { width: 100% }
  </style>${cells.join('')}`;
}
