// Service worker for one door page and its assets: network first, with the cache as the offline fallback.
"use strict";

const kept = "door";
const isKept = request => request.mode === "navigate" && new URL(request.url).pathname === new URL(registration.scope).pathname
  || new URL(request.url).pathname.startsWith("/assets/");

addEventListener("install", () => skipWaiting());
addEventListener("activate", event => event.waitUntil(clients.claim()));

addEventListener("fetch", event => {
  if (event.request.method !== "GET" || !isKept(event.request)) return;
  event.respondWith(load(event.request));
});

async function load(request) {
  const cache = await caches.open(kept);
  try {
    const answer = await fetch(request);
    // A redirect means that the user is signed out; do not cache the sign-in page.
    if (answer.ok && !answer.redirected) await cache.put(request, answer.clone());
    return answer;
  } catch (error) {
    const found = await cache.match(request, { ignoreSearch: request.mode === "navigate" });
    if (found) return found;
    throw error;
  }
}
