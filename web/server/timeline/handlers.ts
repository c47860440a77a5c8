/**
 * Handles the web UI's calls for the timeline. `timeline.story` streams the latest events, whose number is limited by
 * the field `most`. `timeline.before` finds the changes that preceded a failure. `timeline.charts` returns the resource
 * usage charts. An empty `subject` or `kind` selects all, and the kind `edits` selects changes without routine work
 * such as backups. `role: 'view'` is the lowest user role that may make the call.
 */
import * as v from 'valibot';
import { limits } from '../../../lib/limits.js';
import { ENTRY_KINDS } from '../../../model/timeline/kinds.js';
import { SERIES_KINDS } from '../../../model/usage/history.js';
import type { TimelineViewCalls } from '../../protocol/timeline.js';
import { defineLiveQuery, defineQuery, type CallHandlerMap } from '../call-handler.js';
import { findPrecedingChanges } from './preceding-changes.js';
import { fetchCharts } from './charts.js';
import { streamTimelineEvents } from './stream-events.js';

const textSchema = v.pipe(v.string(), v.maxLength(512));
const rangeFields = { since: textSchema, until: textSchema };
const timeSchema = v.pipe(v.number(), v.minValue(0), v.maxValue(Date.UTC(9999, 0)));
const maxEventsSchema = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(limits.page_happenings_max));

/** A fixed interval, since the usage history gets one point a minute, whatever changes in the cluster. */
const CHARTS_INTERVAL = { minMs: 15_000, maxMs: 15_000 };

export const timelineHandlers: CallHandlerMap<TimelineViewCalls> = {
  'timeline.story': {
    role: 'view',
    request: v.object({
      subject: textSchema,
      kind: v.picklist([...ENTRY_KINDS, 'edits', '']),
      ...rangeFields,
      most: maxEventsSchema,
    }),
    serve: streamTimelineEvents,
  },
  'timeline.before': defineQuery(
    'view',
    v.object({ id: textSchema, time: timeSchema, service: textSchema, stack: textSchema, node: textSchema }),
    findPrecedingChanges,
  ),
  'timeline.charts': defineLiveQuery(
    'view',
    v.object({ kind: v.picklist([...SERIES_KINDS, '']), name: textSchema, ...rangeFields }),
    fetchCharts,
    CHARTS_INTERVAL,
  ),
};
