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
  const cached = () => cache.match(request, { ignoreSearch: request.mode === "navigate" });
  try {
    const answer = await fetch(request);
    // A redirect means that the user is signed out; do not cache the sign-in page.
    if (answer.ok && !answer.redirected) await cache.put(request, answer.clone());
    // Behind a proxy, an outage is an error response, which has no request id.
    if (answer.status >= 400 && !answer.headers.has("X-Request-Id")) return await cached() ?? answer;
    return answer;
  } catch (error) {
    const found = await cached();
    if (found) return found;
    throw error;
  }
}
