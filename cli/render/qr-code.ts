import { renderUnicodeCompact } from 'uqr';

/**
 * Renders a QR code for a terminal. Forces white on black, whatever the terminal's colours are, since the block
 * characters draw the light parts of the code.
 */
export const renderQrCode = (text: string): string =>
  renderUnicodeCompact(text, { border: 2 })
    .split('\n')
    .map((line) => `\x1b[97;40m${line}\x1b[0m\n`)
    .join('');
