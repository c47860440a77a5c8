/** The reasons of all warnings as a page of the manual. */
import { WARNING_TABLE } from '../../model/warnings/table.js';
import { page, paragraph } from './markdown.js';

const INTRODUCTION = `
A warning is for what costs no data, no secret and no wrong result, so the command goes on. Anything worse is refused,
or [asked about](../reference/questions.md). This page is generated from \`model/warnings/reasons.ts\`.`;

const formatItem = (reason: string): string => `- ${reason.replace(/(.{1,98})(?: |$)/g, '$1\n  ').trimEnd()}`;

export const warningsPage = (): string =>
  page(
    '# Warnings',
    paragraph(INTRODUCTION.trim()),
    ...Object.entries(WARNING_TABLE).flatMap(([heading, reasons]) => [
      `## ${heading}`,
      Object.values<string>(reasons).map(formatItem).join('\n'),
    ]),
  );
