// Service worker for one door page and its assets: network first, with the cache as the fallback for a dead or slow connection.
"use strict";

const kept = "door";
const isKept = request => request.mode === "navigate" && new URL(request.url).pathname === new URL(registration.scope).pathname
  || new URL(request.url).pathname.startsWith("/assets/");

addEventListener("install", () => skipWaiting());
addEventListener("activate", event => event.waitUntil(clients.claim()));

addEventListener("fetch", event => {
  if (event.request.method !== "GET" || !isKept(event.request)) return;
  const loaded = load(event.request);
  // A late response still updates the cache.
  event.waitUntil(loaded.catch(() => {}));
  event.respondWith(Promise.race([loaded, cachedAfterTimeout(event.request, loaded)]));
});

const keyOf = request => request.mode === "navigate" ? registration.scope : request;
const cached = request => caches.match(keyOf(request), { cacheName: kept });

// A connection that hangs is as useless as none. The page adds the query if it needs the server's response to sign in.
async function cachedAfterTimeout(request, loaded) {
  if (new URL(request.url).search === "?fresh") return loaded;
  await new Promise(resume => setTimeout(resume, 3000));
  return await cached(request) ?? loaded;
}

async function load(request) {
  try {
    const answer = await fetch(request);
    // A redirect means that the user is signed out; do not cache the sign-in page.
    if (answer.ok && !answer.redirected) await (await caches.open(kept)).put(keyOf(request), answer.clone());
    // Behind a proxy, an outage is an error response, which has no request id.
    if (answer.status >= 400 && !answer.headers.has("X-Request-Id")) return await cached(request) ?? answer;
    return answer;
  } catch (error) {
    const found = await cached(request);
    if (found) return found;
    throw error;
  }
}
