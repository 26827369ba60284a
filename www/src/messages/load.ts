// Why a file could not be loaded.

import type { Language } from "./language.js";

const en = {
  html: (url: string): string =>
    `${url}: the server sent an HTML page instead of this file. ` +
    "Check that the file is published at this URL, and that no fallback or login page replaces it.",
  wasm: (url: string, reason: string): string =>
    `${url} cannot be loaded as WebAssembly. Check the connection, that it was published unchanged, and that the page's ` +
    `Content Security Policy allows 'wasm-unsafe-eval'. The browser reports: ${reason}`,
  script: (reason: string): string =>
    "A script of the lab cannot be loaded. Check that all of steplog's files are published, and that .js files are " +
    `sent as text/javascript. Then reload the page. The browser reports: ${reason}`,
};

const zh: typeof en = {
  html: (url) =>
    `${url}：服务器返回的是 HTML 页面，而不是这个文件。请确认文件已发布到该 URL，且没有被回退页面或登录页面取代。`,
  wasm: (url, reason) =>
    `${url} 无法作为 WebAssembly 加载。请确认网络连接正常，文件发布时未被改动，且页面的内容安全策略允许 'wasm-unsafe-eval'。` +
    `浏览器报告：${reason}`,
  script: (reason) =>
    "无法加载实验所需的脚本。请确认 steplog 的文件已全部发布，且 .js 文件以 text/javascript 类型返回，然后刷新页面。" +
    `浏览器报告：${reason}`,
};

export const loadMessages: Record<Language, typeof en> = { en, zh };
