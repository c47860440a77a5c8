/// <reference types="vitepress/client" />
import type { Theme } from 'vitepress';
import theme from 'vitepress/theme-without-fonts';
import { MermaidDiagram } from './mermaid-diagram.js';
import './style.css';

export default {
  extends: theme,
  enhanceApp: ({ app }) => void app.component('MermaidDiagram', MermaidDiagram),
} satisfies Theme;
