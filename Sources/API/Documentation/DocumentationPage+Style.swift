extension DocumentationPage {
    static let style = """
        :root{color-scheme:light dark;--ink:#1c1b1a;--soft:#5d5a55;--paper:#fdfcfa;--shade:#f1eee8;--line:#d9d4ca;--link:#0b5a8a}
        @media(prefers-color-scheme:dark){:root{--ink:#ebe8e2;--soft:#aaa59b;--paper:#191817;--shade:#262422;--line:#3d3a36;\
        --link:#7cc0ea}}
        *{box-sizing:border-box}
        html{scroll-behavior:smooth}
        @media(prefers-reduced-motion:reduce){html{scroll-behavior:auto}}
        body{margin:0;color:var(--ink);background:var(--paper);font:16px/1.55 system-ui,sans-serif}
        main{max-width:52rem;margin:0 auto;padding:0 1.25rem 4rem}
        header{max-width:52rem;margin:0 auto;padding:1rem 1.25rem 0}
        nav{padding:1rem 1.25rem;border-bottom:1px solid var(--line);font-size:.95rem}
        nav ul{list-style:none;margin:0;padding:0}
        nav li{padding:.15rem 0;overflow-wrap:anywhere}
        nav details ul{padding-left:1rem}
        summary{cursor:pointer;padding:.15rem 0;font-weight:600}
        @media(min-width:70rem){body{display:grid;grid-template:auto 1fr/20rem 1fr}header,main{grid-column:2;width:100%}
        nav{grid-area:1/1/3;position:sticky;top:0;height:100vh;overflow:auto;border:0;border-right:1px solid var(--line)}header,main{margin:0 auto 0 2rem}}
        a{color:var(--link)}
        :focus-visible{outline:3px solid var(--link);outline-offset:2px}
        .skip{position:absolute;left:-99rem}.skip:focus{left:1rem;top:1rem;background:var(--paper);padding:.5rem;z-index:1}
        h1{font-size:1.9rem;line-height:1.2}h2{font-size:1.45rem;margin-top:3rem}
        h3{font-size:1.1rem;margin:2.5rem 0 .5rem;overflow-wrap:anywhere}h4{font-size:.95rem;margin:1.25rem 0 .25rem}
        article{border-top:1px solid var(--line)}
        code,pre{font:.92em/1.5 ui-monospace,monospace}
        pre{background:var(--shade);padding:.75rem 1rem;overflow-x:auto;border-radius:.4rem}
        .method{color:var(--link)}.who,.may{color:var(--soft)}.may{font-size:.85em}
        .wide{overflow-x:auto}
        table{border-collapse:collapse;width:100%;font-size:.93rem}
        th{text-align:left;color:var(--soft);font-weight:600}
        td,th{padding:.35rem .75rem .35rem 0;border-bottom:1px solid var(--line);vertical-align:top}
        .problems a{display:inline-block;margin:0 .9rem .2rem 0;font-size:.93rem}
        dt{margin-top:.75rem}dd{margin:0;color:var(--soft)}
        """
}
